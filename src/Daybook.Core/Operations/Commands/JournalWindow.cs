using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>The part of a journal that a search has read. It grows in both directions. One user at a time.</summary>
/// <param name="partitions">Reads the journal.</param>
/// <param name="partition">Whose journal it is.</param>
/// <param name="range">What the journal had when the search began.</param>
/// <param name="wanted">Selects the events to keep.</param>
internal sealed class JournalWindow(IPartitionClient partitions, PartitionId partition, FeedRange range, Func<RecordedEvent, bool> wanted)
{
    private const int BatchRecords = 1000;

    /// <summary>How far it is read after the place where the search begins.</summary>
    private const int MostRecords = 20_000;

    /// <summary>So many older records in a row end the search for later ones before them.</summary>
    private const int Margin = 2_000;

    private readonly List<(JournalOffset Offset, DateTimeOffset Stamp)> _stamps = [];
    private JournalOffset _origin;
    private JournalOffset _from;
    private JournalOffset _next;

    /// <summary>The records that were read, in any order, with only the wanted events.</summary>
    public List<JournalStep> Steps { get; } = [];

    public bool IsTruncated => range.Start.Value > 0;

    public bool IsWhole => _from <= range.Start && _next >= range.End;

    public void MoveTo(JournalOffset offset) =>
        _origin = _from = _next = new JournalOffset(Math.Clamp(offset.Value, range.Start.Value, range.End.Value));

    /// <summary>Moves to where the stamps pass a time. They are not ordered, so this is only a good place to begin.</summary>
    public async Task MoveToAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var (low, high) = (range.Start, range.End);
        await ProbeAsync(low, high, cancellationToken).ConfigureAwait(false);
        while (high.Value - low.Value > BatchRecords / 2)
        {
            var middle = low.Plus((high.Value - low.Value) / 2);
            if (await ProbeAsync(middle, high, cancellationToken).ConfigureAwait(false) < time)
                low = middle;
            else
                high = middle;
        }
        MoveTo(low);
    }

    /// <returns>False if the window was at the end already.</returns>
    public async Task<bool> ReadOnAsync(CancellationToken cancellationToken)
    {
        var end = new JournalOffset(Math.Min(range.End.Value, _next.Value + BatchRecords));
        var hasMore = _next < end;
        await ReadAsync(_next, end, cancellationToken).ConfigureAwait(false);
        _next = end;
        return hasMore;
    }

    /// <returns>False if the window was at the start already.</returns>
    public async Task<bool> ReadBackAsync(CancellationToken cancellationToken)
    {
        var from = new JournalOffset(Math.Max(range.Start.Value, _from.Value - BatchRecords));
        var hasMore = from < _from;
        await ReadAsync(from, _from, cancellationToken).ConfigureAwait(false);
        _from = from;
        return hasMore;
    }

    /// <summary>Reads what was written since a time. If the stamps jump, that may be any record.</summary>
    /// <returns>Whether it has reached the end of the journal.</returns>
    public async Task<bool> ReadSinceAsync(DateTimeOffset since, DateTimeOffset now, CancellationToken cancellationToken)
    {
        while (_next < range.End && _next < _origin.Plus(MostRecords))
            await ReadOnAsync(cancellationToken).ConfigureAwait(false);
        for (var hasJumped = false; _from > range.Start;)
        {
            hasJumped = hasJumped || HasJumped(now);
            var edge = _from.Plus(Margin);
            if (!hasJumped && edge <= _origin && !_stamps.Exists(one => one.Stamp >= since && one.Offset < edge))
                break;
            await ReadBackAsync(cancellationToken).ConfigureAwait(false);
        }
        return _next >= range.End;
    }

    private bool HasJumped(DateTimeOffset now)
    {
        var clock = new JournalClock(now);
        foreach (var (_, stamp) in _stamps.OrderBy(one => one.Offset.Value))
            clock.Add(stamp);
        return clock.HasJumped;
    }

    private async Task ReadAsync(JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        while (from < end)
        {
            var batch = await partitions.QueryAsync(new StepsRpc(partition, from, (int)(end.Value - from.Value)), cancellationToken)
                .ConfigureAwait(false);
            foreach (var step in batch.Steps.Where(step => step.Position.Offset < end))
            {
                Steps.Add(step with { Events = [.. step.Events.Where(wanted)] });
                if (step.Time != default)
                    _stamps.Add((step.Position.Offset, step.Time));
            }
            from = batch.Next;
        }
    }

    /// <summary>The first stamp of some records; null if they have none.</summary>
    private async Task<DateTimeOffset?> ProbeAsync(JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        for (var most = 1; from < end; most = Math.Min(4 * most, BatchRecords))
        {
            var batch = await partitions.QueryAsync(new StepsRpc(partition, from, most), cancellationToken).ConfigureAwait(false);
            if (batch.Steps.FirstOrDefault(step => step.Time != default) is { } found)
            {
                _stamps.Add((found.Position.Offset, found.Time));
                return found.Time;
            }
            from = batch.Next;
        }
        return null;
    }
}
