using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// Writes values of one type, and throws for a value that would not come back as it is. It looks at the value rather than the type, so a
/// type that works in one process stays usable there. Safe for many threads.
/// </summary>
/// <param name="type">The declared type of the values.</param>
/// <param name="serializer">Writes and reads them.</param>
internal sealed class ValueCheck(Type type, IEventSerializer serializer)
{
    private readonly JsonEventSerializer? _json = serializer as JsonEventSerializer;

    private readonly Lazy<bool> _isProved = new(() => TypeReflection.IsSupported && serializer is JsonEventSerializer json
        && RoundTrip.Of(type, json.Options, isExact: true).IsIdentity);

    private readonly ComparerSearch _comparers = new();
    private ValueComparison? _comparison, _withIgnored;

    /// <summary>Hashes the content of a value, for programs without reflection; null if there is no such hash.</summary>
    public Func<object, ulong>? Hash { get; init; }

    /// <summary>Writes a value. Unless its type is proved to survive, it is also read back and compared.</summary>
    /// <exception cref="Exception">It cannot be written or read, or it changes; the message names the member and the remedy.</exception>
    public void Write(object value, IBufferWriter<byte> destination)
    {
        if (_isProved.Value && value.GetType() == type)
        {
            serializer.SerializeAs(value, type, destination);
            return;
        }
        var bytes = Unchecked(value);
        var copy = serializer.Deserialize(type, bytes);
        if ((TypeReflection.IsSupported ? ByFields(value, copy) : ByBytes(value, bytes, copy)) is { } difference)
            throw new DaybookException(ErrorCode.InvalidArgument, difference);
        destination.Write(bytes);
    }

    /// <inheritdoc cref="Write(object, IBufferWriter{byte})"/>
    public byte[] Write(object value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        Write(value, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    /// <exception cref="DaybookException">A member that the serializer ignores comes back with another value.</exception>
    public void RequireIgnoredKept(object value)
    {
        if (!TypeReflection.IsSupported)
            return;
        var (comparison, copy) = (_withIgnored ??= new(includesIgnored: true), serializer.Deserialize(type, Unchecked(value)));
        if (comparison.Difference(value, copy) is null)
            return;
        _ = Unchecked(copy); // fills the caches of its getters
        if (comparison.Difference(value, copy) is { } difference)
            throw new DaybookException(ErrorCode.InvalidArgument, difference);
    }

    /// <summary>Writes a value without reading it back.</summary>
    public byte[] Unchecked(object value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        serializer.SerializeAs(value, type, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private string? ByFields(object value, object copy)
    {
        _comparison ??= new();
        if (_comparison.Difference(value, copy) is not null)
        {
            _ = Unchecked(copy); // writing has filled the caches of the original's getters, so fill those of the copy too
            if (_comparison.Difference(value, copy) is { } difference)
                return difference;
        }
        return _comparers.Lost(value, copy) is { } comparer
            ? $"A collection in '{type.Name}' comes back without its comparer '{comparer.Name}'. Set the comparer in the constructor, or " +
                "normalize the keys."
            : null;
    }

    private string? ByBytes(object value, byte[] bytes, object copy)
    {
        var again = Unchecked(copy);
        var isSame = bytes.AsSpan().SequenceEqual(again)
            || StoredContent.AreEqual(bytes, again, _json?.Options.GetTypeInfo(type), skipsComputed: false) != false;
        if (isSame && value.GetType() == copy.GetType() && Hash?.Invoke(value) == Hash?.Invoke(copy))
            return null;
        return $"{(isSame ? "A member" : $"'{StoredForm.Difference(bytes, again)}'")} of '{type.Name}' comes back with another value. " +
            "Use init properties instead of fields, tuples and private setters, and mark base types with [JsonDerivedType].";
    }
}
