namespace Daybook.Core.Log;

/// <summary>Decides where a journal's summaries go, so that a manifest names few ledgers and no summary is rewritten often.</summary>
/// <param name="Ledgers">What the manifest names, in order.</param>
/// <param name="Start">The first record that the journal keeps.</param>
internal readonly record struct SummaryLayout(IReadOnlyList<SummaryLedger> Ledgers, JournalOffset Start)
{
    /// <summary>A manifest names this many, and one more while the oldest gap is being filled.</summary>
    public const int MostLedgers = 16;

    /// <summary>New summaries are merged with a neighbor of up to this many times their records.</summary>
    private const int Ratio = 4;

    /// <summary>The newest records before an offset that have no summary; null if all have one.</summary>
    public (JournalOffset From, JournalOffset End)? GapBefore(JournalOffset end)
    {
        for (var i = Ledgers.Count - 1; i >= 0 && end > Start; i--)
        {
            if (Ledgers[i].End < end)
                return (Ledgers[i].End > Start ? Ledgers[i].End : Start, end);
            end = Ledgers[i].From < end ? Ledgers[i].From : end;
        }
        return end > Start ? (Start, end) : null;
    }

    /// <summary>The neighbors that are written again together with new summaries.</summary>
    /// <param name="from">The first record of the new summaries.</param>
    /// <param name="end">The offset after their last.</param>
    /// <param name="isHurried">Merges only if the manifest would name too many ledgers otherwise.</param>
    /// <returns>Null if they cannot be added: they overlap a ledger, or must wait until a gap is closed.</returns>
    public List<SummaryLedger>? MergedWith(JournalOffset from, JournalOffset end, bool isHurried)
    {
        if (Ledgers.Any(each => each.From < end && each.End > from))
            return null;
        var (merged, start) = (new List<SummaryLedger>(), Start);
        while (Ledgers.Where(each => each.End == from || each.From == end).MinBy(each => each.RecordsFrom(start)) is { } neighbor
            && (Ledgers.Count - merged.Count >= MostLedgers
                || (!isHurried && neighbor.RecordsFrom(start) <= Ratio * (end.Value - from.Value))))
        {
            merged.Insert(neighbor.End == from ? 0 : merged.Count, neighbor);
            (from, end) = neighbor.End == from ? (neighbor.From, end) : (from, neighbor.End);
        }
        return Ledgers.Count - merged.Count < MostLedgers || merged.Count > 0 || from <= start ? merged : null;
    }
}
