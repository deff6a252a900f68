namespace Daybook.Core.Consumers;

/// <summary>One reader's attempts. If a removal may have changed the events that it holds, it must read them again.</summary>
internal sealed class ReadSession(RemovalCheck removals, bool isEndless)
{
    private (int Removals, long At) _begun;

    public bool IsEndless => isEndless;

    /// <summary>Where the first attempt would have ended, and the partitions that it began at the cut of a truncation.</summary>
    public (Dictionary<PartitionId, JournalOffset> Ends, HashSet<PartitionId> FromCut)? First { get; set; }

    /// <summary>Call it before the feeds are opened.</summary>
    public void Begin() => _begun = removals.Now;

    /// <summary>Call it just before each delivery.</summary>
    public ValueTask<bool> MayDeliverAsync(CancellationToken token) => removals.IsUnchangedAsync(_begun, isEndless, token);
}
