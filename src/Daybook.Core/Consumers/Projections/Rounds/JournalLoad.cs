namespace Daybook.Projections;

/// <summary>Tells a burst of records from a lone command, by what the runners of a host read. Safe for many threads.</summary>
/// <param name="beat">Divides the time into periods.</param>
internal sealed class JournalLoad(Beat beat)
{
    /// <summary>A transaction across two partitions has up to four records.</summary>
    private const int QuietRecords = 8;

    private readonly Lock _lock = new();
    private readonly Dictionary<PartitionId, JournalOffset> _read = [];
    private long _period;
    private long _now;
    private long _before;

    /// <summary>Whether more than a few records were read in this period or the previous one.</summary>
    public bool IsBusy
    {
        get
        {
            lock (_lock)
            {
                Advance();
                return Math.Max(_now, _before) > QuietRecords;
            }
        }
    }

    /// <summary>Counts the records of a read that no other runner has counted.</summary>
    public void Count(PartitionId partition, JournalOffset from, JournalOffset next)
    {
        lock (_lock)
        {
            var known = _read.GetValueOrDefault(partition);
            if (next <= known)
                return;
            Advance();
            _now += next.Value - Math.Max(known.Value, from.Value);
            _read[partition] = next;
        }
    }

    private void Advance()
    {
        if (beat.Periods is var period && period != _period)
            (_before, _now, _period) = (period == _period + 1 ? _now : 0, 0, period);
    }
}
