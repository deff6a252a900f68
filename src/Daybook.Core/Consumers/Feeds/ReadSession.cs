namespace Daybook.Core.Consumers;

/// <summary>One reader's attempts. If a removal may have changed the events that it holds, it must read them again.</summary>
internal sealed class ReadSession(RemovalCheck removals, ReadKind kind)
{
    private (int Removals, long At) _begun;

    public bool IsEndless => kind == ReadKind.Endless;

    /// <summary>Whether it must include all commands that were acknowledged before it began, which only their owners know.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>Which expired events make it fail.</summary>
    public MissedEvents FailsAt { get; init; }

    /// <summary>Whether the reader must drop what it holds, and begin another attempt.</summary>
    public bool IsStale { get; private set; } = true;

    /// <summary>Where the first attempt would have ended, and the partitions that it began at the cut of a truncation.</summary>
    public (Dictionary<PartitionId, JournalOffset> Ends, HashSet<PartitionId> FromCut)? First { get; set; }

    /// <summary>Begins the first attempt, or another after a stale one. Call it before the feeds are opened.</summary>
    public bool TryBegin()
    {
        (var wasStale, IsStale, _begun) = (IsStale, false, (removals.Count, removals.Now));
        return wasStale;
    }

    /// <summary>Call it just before each delivery.</summary>
    public ValueTask<bool> MayDeliverAsync(CancellationToken token)
    {
        var count = removals.CountAsync(_begun.At, kind, token);
        return count.IsCompletedSuccessfully ? new(IsUnchanged(count.Result)) : IsUnchangedAsync(count);
    }

    private async ValueTask<bool> IsUnchangedAsync(ValueTask<int> count) => IsUnchanged(await count.ConfigureAwait(false));

    private bool IsUnchanged(int count) => !(IsStale = count != _begun.Removals);
}

/// <summary>While removals cannot be checked, a finite read fails, an endless one waits, and that of one stream continues.</summary>
internal enum ReadKind { Finite, Endless, Stream }

/// <summary>A reader with a position misses all expired events after it. One without misses only those that were written after it began.
/// Retention waits for a named subscription, so that misses none.</summary>
internal enum MissedEvents { None, New, All }
