using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>What a decision does to locked streams, one after the other. The locks have the streams at hand,
/// so none is looked up by its name.</summary>
/// <param name="heads">The locked streams, by name.</param>
/// <param name="writes">The writes to some of them, in the same order.</param>
internal ref struct LockedWrites(ReadOnlySpan<StreamHead> heads, ReadOnlySpan<StreamWrite> writes)
{
    private readonly ReadOnlySpan<StreamHead> _heads = heads;
    private readonly ReadOnlySpan<StreamWrite> _writes = writes;
    private int _head;
    private int _write;

    public readonly int Count => _writes.Length;

    /// <summary>The <see cref="EventRanks"/> to record; null for none.</summary>
    public int[]? Ranks { get; init; }

    /// <summary>Whether each write begins where its stream ends.</summary>
    public readonly bool MatchCurrentVersions()
    {
        for (var rest = this; rest.TryNext(out var head, out var write);)
        {
            if (write.FirstVersion != head.Version + 1)
                return false;
        }
        return true;
    }

    /// <summary>Whether a write was decided on an earlier version than its stream has.</summary>
    public readonly bool OverlapRecordedVersions()
    {
        for (var rest = this; rest.TryNext(out var head, out var write);)
        {
            if (write.FirstVersion <= head.Version)
                return true;
        }
        return false;
    }

    public bool TryNext(out StreamHead head, out StreamWrite write)
    {
        if (_write == _writes.Length)
        {
            (head, write) = (null!, default);
            return false;
        }
        write = _writes[_write++];
        while (_heads[_head].Name != write.Stream.Value)
            _head++;
        head = _heads[_head];
        return true;
    }
}
