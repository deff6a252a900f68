namespace Daybook.Core.Log;

/// <summary>What every merge of journals decides from a <see cref="SequenceBound"/>. Each merge keeps its own cursors.</summary>
internal static class BoundRule
{
    /// <summary>The last place that others may deliver while a journal has no record to offer.</summary>
    /// <param name="bound">The journal's latest promise.</param>
    /// <param name="next">The first of its records that the merge has not seen.</param>
    /// <returns>Null while records below the promise are unread.</returns>
    public static SequenceNumber? Clears(this SequenceBound bound, JournalOffset next) => next >= bound.End ? bound.Through : null;

    /// <summary>Whether a stalled merge should ask a journal for a new bound. One round of requests covers all that was read, so it
    /// also asks the journals that will run out of records before then.</summary>
    /// <param name="bound">The journal's latest promise.</param>
    /// <param name="last">The last place that the journal has to offer; null if it has none.</param>
    /// <param name="pending">The place that the merge is holding back.</param>
    /// <param name="greatest">The greatest place that it has read in any journal.</param>
    public static bool NeedsRenewal(this SequenceBound bound, SequenceNumber? last, SequenceNumber pending, SequenceNumber greatest) =>
        last is { } offered ? SequenceNumber.Max(offered, bound.Through) < greatest : bound.Through < pending;
}
