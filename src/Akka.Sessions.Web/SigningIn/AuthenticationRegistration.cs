using Akka.Sessions.Web.Requests;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Sessions.Web.SigningIn;

/// <summary>
/// Wraps the application's authentication in a <see cref="SessionAuthenticationService"/>, whether it is registered before or after the
/// sessions. An application without authentication still has none.
/// </summary>
internal static class AuthenticationRegistration
{
    // The inner service is registered as an object, because some decorators fail at a keyed IAuthenticationService.
    private static readonly object InnerKey = new();

    public static void DecorateAuthentication(this IServiceCollection services)
    {
        var present = services.LastOrDefault(service => service.ServiceType == typeof(IAuthenticationService) && !service.IsKeyedService);
        if (present is not null) services.Remove(present);
        services.Add(Keyed(present ?? Usual()));
        services.Add(ServiceDescriptor.Describe(
            typeof(IAuthenticationService),
            static provider => provider.GetKeyedService<object>(InnerKey) is IAuthenticationService inner ? Around(inner, provider) : null!,
            present?.Lifetime ?? ServiceLifetime.Scoped));
    }

    /// <summary>
    /// Logs a warning if sign-ins bypass us. To be called when the pipeline is built, since everything is registered only then.
    /// </summary>
    public static void WarnIfReplaced(IServiceProvider services)
    {
        var sessions = services.GetRequiredService<WebSessions>();
        if (!sessions.Options.RotateIdAtSignIn) return;
        try
        {
            using var scope = services.CreateScope();
            // If another service wraps ours, this creates ours, too.
            if (scope.ServiceProvider.GetService<IAuthenticationService>() is not { } service) return;
            if (!services.GetRequiredService<WebSideMarker>().SeesSignIns) sessions.Log.SignInUnseen(service.GetType());
        }
        catch (Exception cause)
        {
            // If a service can't be created outside a request, the first sign-in will show why.
            sessions.Log.SignInUnknown(cause);
        }
    }

    private static SessionAuthenticationService Around(IAuthenticationService inner, IServiceProvider provider)
    {
        provider.GetRequiredService<WebSideMarker>().SeesSignIns = true;
        return ActivatorUtilities.CreateInstance<SessionAuthenticationService>(provider, inner);
    }

    private static ServiceDescriptor Keyed(ServiceDescriptor present) => present switch
    {
        { ImplementationInstance: { } instance } => new(typeof(object), InnerKey, instance),
        { ImplementationFactory: { } factory } => new(typeof(object), InnerKey, (provider, _) => factory(provider), present.Lifetime),
        _ => new(typeof(object), InnerKey, present.ImplementationType!, present.Lifetime),
    };

    // AddAuthentication adds its service only if there is none, so ours wraps what it would add. It is not called here, because an
    // application that has schemes gets the authentication middleware.
    private static ServiceDescriptor Usual()
    {
        var usual = new ServiceCollection().AddAuthenticationCore().Last(service => service.ServiceType == typeof(IAuthenticationService));
        return ServiceDescriptor.Scoped<object>(provider => provider.GetService<IAuthenticationSchemeProvider>() is null
            ? null!
            : ActivatorUtilities.CreateInstance(provider, usual.ImplementationType!));
    }
}
