using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>Decides whether the least record that a merge has read is the next of the book: no other journal may still bring an earlier
/// one.</summary>
/// <param name="lanes">The journals.</param>
/// <param name="rules">The view.</param>
internal sealed class MergeOrder(MergeLane[] lanes, MergeRules rules)
{
    private SequenceNumber _wanted;

    /// <summary>The last place that all lanes without a record allow; null if that is not known, or one allows none.</summary>
    private SequenceNumber? _cleared;

    /// <summary>The lane that keeps the least record from being taken; null if none does.</summary>
    public MergeLane? Awaited { get; private set; }

    /// <summary>The place of that record.</summary>
    public SequenceNumber Pending { get; private set; }

    /// <summary>Call it whenever lanes may have got records or bounds.</summary>
    public void Reset()
    {
        Awaited = null;
        _cleared = null;
    }

    public bool MayTake(SequenceNumber least)
    {
        var needed = Needed(least);
        if (_cleared >= needed)
            return true;
        _cleared = SequenceNumber.MaxValue;
        foreach (var lane in lanes)
        {
            NoteMoved(lane);
            if (_cleared >= needed)
                continue;
            Awaited = lane;
            Pending = least;
            _cleared = null;
            _wanted = Needed(lanes.Max(static each => each.Greatest));
            return false;
        }
        return true;
    }

    /// <summary>Call it after records were taken from a lane.</summary>
    public void NoteMoved(MergeLane lane)
    {
        if (lane.Head is not null || rules.IsAtLimit(lane))
            return;
        var allowed = lane.Read >= lane.Extent.End ? lane.Bound.Clears(lane.Read) : null;
        if (allowed is null || allowed < _cleared)
            _cleared = allowed;
    }

    /// <summary>The bound to request of a journal now; null for none. One round of requests covers all that was read.</summary>
    public SequenceNumber? WantedOf(MergeLane lane) =>
        Awaited is not null && !lane.HasUnread && (lane.Head is null || lane.HasRoom) && !rules.IsAtLimit(lane)
        && lane.Bound.NeedsRenewal(lane.Head is null ? null : lane.Greatest, Needed(Pending), _wanted)
            ? _wanted
            : null;

    /// <summary>Below level 0.5.0, owners give no bounds.</summary>
    private SequenceNumber Needed(SequenceNumber place) => place.IsStored ? place : rules.IsSequenced ? SequenceNumber.First : default;
}
