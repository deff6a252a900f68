namespace Daybook.Core.Log;

/// <summary>
/// The summaries of what an owner has appended, until they are stored, so that it need not read its journal back. The newest may be of
/// entries that are not durable yet. If they cannot be stored, the oldest are dropped and leave a gap. Safe for many threads.
/// </summary>
internal sealed class RecentSummaries
{
    /// <summary>Memory is counted in keys of four bytes; a range itself takes about this many.</summary>
    private const int RangeWeight = 32;

    private const int FullWeight = 65_536;

    private readonly Lock _lock = new();
    private readonly List<RangeSummary> _ranges = [];
    private readonly SummaryBuilder _builder;
    private readonly SummaryLimits _limits;
    private JournalOffset _from;
    private long _bytes;
    private int _weight;
    private volatile bool _isFull;

    /// <param name="first">The offset of the owner's first record.</param>
    /// <param name="limits">The sizes.</param>
    public RecentSummaries(JournalOffset first, SummaryLimits limits) =>
        (_from, _limits, _builder) = (first, limits, new SummaryBuilder(limits.RangeBytes, Add));

    /// <summary>Whether they should be stored without delay.</summary>
    public bool IsFull => _isFull;

    /// <summary>The offset from which it has everything, and the size of the entries in its finished ranges.</summary>
    public (JournalOffset From, long Bytes) Extent
    {
        get
        {
            lock (_lock)
                return (_from, _bytes);
        }
    }

    /// <summary>Call it for each sealed entry, in order. It keeps none of the bytes.</summary>
    public void Offer(in JournalEntry entry)
    {
        lock (_lock)
            _builder.Add(entry);
    }

    /// <summary>Some ranges, beginning with the one that has an offset; null if none has.</summary>
    public List<RangeSummary>? Find(JournalOffset offset)
    {
        lock (_lock)
        {
            var at = RangeSummary.IndexIn(_ranges, offset);
            return at < 0 ? null : _ranges.GetRange(at, Math.Min(_ranges.Count - at, _limits.BlockRanges));
        }
    }

    /// <summary>Finishes the open range, and returns all that end at or before an offset. They stay until they are released.</summary>
    public List<RangeSummary> UpTo(JournalOffset end)
    {
        lock (_lock)
        {
            _builder.EndRange();
            return _ranges.FindAll(range => range.End <= end);
        }
    }

    /// <summary>Drops the ranges that end at or before an offset.</summary>
    public void Release(JournalOffset end)
    {
        lock (_lock)
            Drop(_ranges.Count(range => range.End <= end));
    }

    private void Add(RangeSummary range)
    {
        _ranges.Add(range);
        Count(range, 1);
        if (_weight > 2 * FullWeight)
            Drop(_ranges.Count / 2);
    }

    private void Drop(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Count(_ranges[i], -1);
            _from = _ranges[i].End;
        }
        _ranges.RemoveRange(0, count);
    }

    private void Count(RangeSummary range, int sign)
    {
        (_bytes, _weight) = (_bytes + (sign * range.Bytes), _weight + (sign * (RangeWeight + range.Keys.Count)));
        _isFull = _bytes >= _limits.StepBytes || _weight >= FullWeight;
    }
}
