using System.Collections.Immutable;

namespace Daybook.Testing.Histories.Serializability;

/// <summary>One step of a transaction on append-only lists: a read of a whole list, or an append to its end.</summary>
/// <param name="Key">The name of the list to read or append to. Every list starts empty.</param>
/// <param name="Appended">The value appended; null for a read. No value is appended to the same key twice in a history.</param>
/// <param name="Seen">The values that a read returned. Null for an append, or if the read's result is unknown.</param>
public readonly record struct ListOperation(string Key, long? Appended, ImmutableArray<long>? Seen)
{
    /// <summary>Whether this is a read.</summary>
    public bool IsRead => Appended is null;

    /// <summary>An append to the end of a list.</summary>
    public static ListOperation Append(string key, long value) => new(key, value, null);

    /// <summary>Creates a read that has no result yet.</summary>
    public static ListOperation Read(string key) => new(key, null, null);

    /// <summary>Creates a read with the values that it returned.</summary>
    public static ListOperation Read(string key, IEnumerable<long> seen) => new(key, null, [.. seen]);

    /// <inheritdoc />
    public override string ToString() =>
        IsRead ? $"[:r {Key} {(Seen is { } seen ? $"[{string.Join(' ', seen)}]" : "nil")}]" : $"[:append {Key} {Appended}]";
}
