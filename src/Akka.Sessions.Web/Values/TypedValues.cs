using System.Diagnostics.CodeAnalysis;

namespace Akka.Sessions.Web.Values;

/// <summary>
/// The typed values of a session and its scopes in one request. Whoever asks twice gets the same instance. Values that were changed in
/// place are written at commit.
/// </summary>
/// <param name="serializer">The serializer for calls without a contract.</param>
/// <param name="isAbsent">Returns whether a value that could not be read counts as absent.</param>
internal sealed class TypedValues(ISessionValueSerializer serializer, Func<SessionValueException, bool> isAbsent)
{
    private Dictionary<(string? Scope, string Name), HeldValue>? _held;

    public ISessionValueSerializer Serializer => serializer;

    public bool TryGet<T>(SessionAttributes attributes, string name, ValueFormat<T> format, [MaybeNullWhen(false)] out T value)
    {
        ArgumentNullException.ThrowIfNull(name);
        value = default;
        if (_held?.GetValueOrDefault((attributes.Scope, name)) is { } held)
        {
            value = As<T>(name, held).Value;
            return true;
        }

        if (!attributes.TryRead(name, out var bytes)) return false;
        format = format.For(bytes.Span);
        try
        {
            value = format.Read(name, bytes.Span);
        }
        catch (SessionValueException unreadable) when (isAbsent(unreadable))
        {
            return false;
        }

        if (value is null) return false;
        Hold(attributes, name, value, format, written: null);
        return true;
    }

    public void Set<T>(SessionAttributes attributes, string name, T value, ValueFormat<T> format)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (value is null) throw new ArgumentNullException(nameof(value), "A session cannot store null: remove the attribute.");
        var bytes = format.Write(name, value);
        attributes.Write(name, bytes);
        Hold(attributes, name, value, format, bytes);
    }

    /// <summary>Drops the object of that name, because other bytes were written, or none are left.</summary>
    public void Forget(string? scope, string name) => _held?.Remove((scope, name));

    public void ForgetAll() => _held = null;

    /// <summary>Writes the values that were changed in place.</summary>
    /// <param name="givesUp">Whether to drop the values that cannot be written, instead of throwing.</param>
    /// <returns>Why the first of these could not be written; <see langword="null"/> if there was none.</returns>
    /// <exception cref="SessionValueException">A value can no longer be serialised; others may have been written.</exception>
    /// <exception cref="SessionLimitException">A value has become too big; others may have been written.</exception>
    public Exception? WriteChanged(bool givesUp = false)
    {
        if (_held is null) return null;
        Exception? first = null;
        foreach (var ((scope, name), value) in _held)
        {
            try
            {
                value.WriteIfChanged(name);
            }
            catch (InvalidOperationException refused) when (givesUp)
            {
                first ??= refused;
                Forget(scope, name);
            }
        }

        return first;
    }

    private static HeldValue<T> As<T>(string name, HeldValue held) => held as HeldValue<T> ?? throw new InvalidOperationException(
        $"Attribute '{name}' is already used as {held.Type} in this request, so it cannot be read as {typeof(T)}.");

    private void Hold<T>(SessionAttributes attributes, string name, T value, ValueFormat<T> format, byte[]? written)
    {
        var isWatched = HeldValue<T>.IsWatched && attributes.MayChange;
        if (!HeldValue<T>.IsHeld) Forget(attributes.Scope, name);
        else (_held ??= [])[(attributes.Scope, name)] =
            new HeldValue<T>(attributes, value, format, isWatched ? written ?? format.Write(name, value) : null);
    }
}
