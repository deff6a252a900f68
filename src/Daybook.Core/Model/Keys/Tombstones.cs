using System.Collections.Concurrent;

namespace Daybook.Core.Model;

/// <summary>
/// The aggregates that were deleted for good, as this process last read them. An owner reads them before it accepts work, and before it
/// takes part in a deletion. They read as absent and take no events. While there are none, a check reads one field. Thread-safe.
/// </summary>
internal sealed class Tombstones
{
    /// <summary>The reason with which commands for such an aggregate are rejected.</summary>
    public const string Reason = "aggregate-deleted";

    private readonly ConcurrentDictionary<string, bool> _streams = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _records = new(StringComparer.Ordinal);
    private volatile bool _hasAny;

    public bool HasAny => _hasAny;

    public IEnumerable<string> All => _streams.Keys;

    /// <summary>The detail of that rejection. It leaves the key out, because it may reach a client that must not see it.</summary>
    public static string Describe(StreamId stream) => $"The {stream.Category} was deleted, and its key cannot be used again.";

    public bool Has(string stream) => _hasAny && _streams.ContainsKey(stream);

    public bool Has(ReadOnlySpan<char> stream) => _hasAny && _streams.GetAlternateLookup<ReadOnlySpan<char>>().ContainsKey(stream);

    /// <summary>Whether the streams of a stored record were added.</summary>
    public bool Knows(string record) => _records.ContainsKey(record);

    public void Add(string record, IEnumerable<string> streams)
    {
        foreach (var stream in streams)
            _streams[stream] = true;
        _hasAny = true;
        _records[record] = true;
    }
}
