using System.Collections.Immutable;

namespace Daybook.Servers.Histories.Serializability;

/// <summary>One step of a transaction in a serializability test: it reads a named list of numbers, or appends a number to it.</summary>
/// <param name="Key">The name of the list to read or append to. Every list starts empty.</param>
/// <param name="Appended">
/// The number that this step appends, or null for a read. A test must not append the same number to a list twice.
/// </param>
/// <param name="Seen">The values that a read returned. Null for an append, or if the read's result is unknown.</param>
public readonly record struct ListOperation(string Key, long? Appended, ImmutableArray<long>? Seen)
{
    /// <summary>Whether this step of a test transaction reads the list, rather than appending to it.</summary>
    public bool IsRead => Appended is null;

    /// <summary>Creates a step of a test transaction that appends a number to the named list.</summary>
    public static ListOperation Append(string key, long value) => new(key, value, null);

    /// <summary>Creates a step of a test transaction that requests the contents of the named list.</summary>
    public static ListOperation Read(string key) => new(key, null, null);

    /// <summary>Creates a step of a test transaction that has read the named list and got the given values.</summary>
    public static ListOperation Read(string key, IEnumerable<long> seen) => new(key, null, [.. seen]);

    /// <inheritdoc />
    public override string ToString() =>
        IsRead ? $"[:r {Key} {(Seen is { } seen ? $"[{string.Join(' ', seen)}]" : "nil")}]" : $"[:append {Key} {Appended}]";
}
