using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Summarizes consecutive entries of a journal. Prepared events count in the range that stores them, and again in the range that commits
/// them, because readers get them there. One user at a time.
/// </summary>
/// <param name="rangeBytes">A range ends with the entry that reaches this size.</param>
/// <param name="finished">Receives each range.</param>
internal sealed class SummaryBuilder(int rangeBytes, Action<RangeSummary> finished)
{
    /// <summary>A commit that comes later than this many ranges with prepared records makes its range match every reader.</summary>
    private const int MostPreparing = 128;

    private readonly SummaryKeys _keys = new();
    private readonly SummaryKeys _prepared = new();
    private readonly List<RangeSummary> _preparing = []; // with the keys of their prepared records only
    private RangeSummary? _committed; // the last of those that was added to the open range
    private JournalOffset _from;
    private JournalOffset _end;
    private LedgerId _ledger;
    private uint _firstEntry;
    private uint _lastEntry;
    private long _bytes;

    public void Add(in JournalEntry entry)
    {
        if (entry.Ledger != _ledger)
            EndRange();
        if (_bytes == 0)
            (_from, _ledger, _firstEntry) = (entry.Frame.First, entry.Ledger, entry.Entry);
        (_end, _lastEntry, _bytes) = (entry.Frame.Next, entry.Entry, _bytes + entry.Data.Length);
        for (var cursor = entry.Records; cursor.MoveNext();)
            Add(cursor.Read());
        if (_bytes >= rangeBytes)
            EndRange();
    }

    /// <summary>Finishes the open range, if there is one.</summary>
    public void EndRange()
    {
        if (_bytes == 0)
            return;
        var range = new RangeSummary(_from, _end, _ledger, _firstEntry, _lastEntry, _prepared.Take()) { Bytes = _bytes };
        if (range.Keys.Traits != RangeTraits.None)
        {
            if (_preparing.Count == MostPreparing)
                _preparing.RemoveAt(0);
            _preparing.Add(range);
            _keys.Add(range.Keys);
        }
        (_bytes, _committed) = (0, null);
        finished(range with { Keys = _keys.Take() });
    }

    private void Add(in JournalRecord record)
    {
        var keys = record.Step == TransactionStep.Prepared ? _prepared : _keys;
        keys.Add(record.Groups);
        if (record.IsFailure)
            _keys.AddRejected(RejectionHeaders.StreamsIn(record));
        if (record.Command.IsCorrelated)
            _keys.Traits |= RangeTraits.Correlated;
        if (record.Step is not (TransactionStep.None or TransactionStep.Ended))
            keys.Traits |= RangeTraits.Branches;
        if (record.Step == TransactionStep.Committed)
            AddCommit(record.PreparedAt);
    }

    private void AddCommit(Location prepared)
    {
        if ((prepared.Ledger == _ledger && prepared.Entry >= _firstEntry) || (_committed is { } known && Holds(known, prepared)))
            return;
        for (var i = _preparing.Count - 1; i >= 0; i--)
        {
            if (!Holds(_preparing[i], prepared))
                continue;
            _keys.Add((_committed = _preparing[i]).Keys);
            return;
        }
        _keys.Traits |= RangeTraits.AnyEvent;
    }

    private static bool Holds(RangeSummary range, Location at) =>
        at.Ledger == range.Ledger && at.Entry >= range.FirstEntry && at.Entry <= range.LastEntry;
}
