namespace Akka.Sessions.Web.Endpoints;

/// <summary>Stands between a read-only endpoint and its session. It refuses changes, so none of them reaches the session.</summary>
/// <param name="onTempData">Called when the endpoint wants to change TempData, which stays as it was.</param>
internal sealed class ReadOnlyGuard(Action onTempData)
{
    // The name that ASP.NET Core's SessionStateTempDataProvider uses. That takes all of TempData out of the session when anything of it is
    // read, even by Peek, and puts the rest back when the response begins: too late for an exception that anyone could understand.
    private const string TempData = "__ControllerTempData";

    private bool _isTempDataTaken;

    public static InvalidOperationException Refusal(string what) => new(
        $"The session cannot be changed here, and {what}: the endpoint is marked ReadOnlySession, or its path matches one of "
        + $"{nameof(AkkaSessionsOptions)}.{nameof(AkkaSessionsOptions.ReadOnlyPaths)}.");

    public bool Hides(string? scope, string name) => _isTempDataTaken && (scope, name) is (null, TempData);

    /// <summary>Called in place of a write. A value of <see langword="null"/> is no attribute.</summary>
    public void Write(string? scope, string name, byte[]? value, byte[]? stored)
    {
        // Removing what is not there is allowed: TempData does so at the end of every request.
        if (value is null && stored is null) return;
        if ((scope, name) is not (null, TempData)) throw Refusal($"attribute \"{name}\" was not {(value is null ? "removed" : "set")}");
        if (value is null ? _isTempDataTaken : stored?.SequenceEqual(value) is not true) onTempData();
        _isTempDataTaken = value is null;
    }
}
