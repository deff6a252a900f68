using Daybook.Core.Model;

namespace Daybook.Core.Consumers;

/// <summary>
/// Decides whether a reader may still deliver what it has read. If a removal may have changed those events, it must read them again.
/// Owners and the caller of a removal learn of it at once. Other processes do not, so there a slow reader starts again every few seconds.
/// </summary>
internal sealed class ReadSession(CurrentModel models, IFeedSource feeds, TimeProvider time)
{
    private static readonly TimeSpan s_longestHold = TimeSpan.FromSeconds(5);

    private int _removals;
    private bool _hasDelivered;
    private long _since;

    /// <summary>Where the first attempt would have ended, and the partitions that it began at the cut of a truncation.</summary>
    public (Dictionary<PartitionId, JournalOffset> Ends, HashSet<PartitionId> FromCut)? First { get; set; }

    public bool Expires { get; set; } = true;

    /// <summary>Call it before the feeds are opened.</summary>
    public void Begin() => (_removals, _hasDelivered) = (models.Removals, false);

    /// <summary>Waits for a batch. The reader holds no events meanwhile, so that time does not count.</summary>
    public async ValueTask<T> WaitAsync<T>(ValueTask<T> next)
    {
        var began = time.GetTimestamp();
        var batch = await next.ConfigureAwait(false);
        _since += time.GetTimestamp() - began;
        return batch;
    }

    /// <summary>Call it just before each delivery. Time alone never prevents the first, so every reader makes progress.</summary>
    public bool MayDeliver(PartitionId partition)
    {
        if (!_hasDelivered)
            (_hasDelivered, _since) = (true, time.GetTimestamp());
        return models.Removals == _removals && (!Expires || feeds.IsOwned(partition) || time.GetElapsedTime(_since) < s_longestHold);
    }
}
