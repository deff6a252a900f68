using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>Reads the timers of a partition whose time has come, and has their commands sent.</summary>
/// <param name="sends">The timers that were taken before.</param>
/// <param name="sender">Sends the commands.</param>
/// <param name="context">What the timers of the partition share.</param>
internal sealed class DueTimers(TimerSends sends, TimerSender sender, TimerContext context)
{
    private readonly string _queue = TimerTable.QueueOf(context.Feed.Partition);
    private int _page;
    private volatile bool _hasRolledBack;

    /// <summary>The due timers of suspended tenants.</summary>
    public HeldTimers Held { get; } = new(context.Feed.Partition, context.Book.Tenants);

    /// <summary>The table has lost commits, so a round in progress must not act on what it has read.</summary>
    public void RolledBack() => _hasRolledBack = true;

    /// <returns>When to come again.</returns>
    public async ValueTask<DateTimeOffset> SendAsync(JobProgress progress, CancellationToken cancellationToken)
    {
        // What was cancelled by now must not be sent, and what was recorded as ended must be gone. So the table is waited for last.
        var now = context.Time.GetUtcNow();
        sends.ForgetRecorded();
        (_hasRolledBack, _page) = (false, sends.Limits.PageOf(TimerLimits.BytesPerCommand));
        var start = Held.BeginRound();
        var head = context.Feed.Head;
        await WaitForTableAsync(head, cancellationToken).ConfigureAwait(false);
        for (var (from, again) = (start, DateTimeOffset.MaxValue); ; sends.ForgetRecorded())
        {
            var (due, last, next) = await ReadAsync(from, now, cancellationToken).ConfigureAwait(false);
            again = Earlier(again, await SendAsync(due, now, head, cancellationToken).ConfigureAwait(false));
            if (_hasRolledBack)
                return now;
            if (due.Count < _page)
            {
                sends.EndRound();
                return Earlier(again, next);
            }
            progress.Advance();
            (from, _page) = (last + '/', sends.Limits.PageOf(due.Average(row => TimerLimits.BytesOf(row))));
        }
    }

    /// <summary>Also checks that the sink still has what it applied earlier.</summary>
    private ValueTask WaitForTableAsync(JournalOffset head, CancellationToken cancellationToken) => head.Value == 0 ? default
        : context.Book.Projections.WaitForAsync(TimerTable.Name, new Position(context.Feed.Partition, head.Plus(-1)), cancellationToken);

    /// <returns>The next timers that are due, the key of the last one, and the time of the first that is not due yet.</returns>
    private async ValueTask<(List<TimerRow> Due, string Last, DateTimeOffset Next)> ReadAsync(string from, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        var (due, bytes) = (new List<TimerRow>(), 0L);
        await foreach (var (key, row) in context.Table.QueryAsync(from, limit: _page, cancellationToken: cancellationToken)
            .ConfigureAwait(false))
        {
            if (!key.StartsWith(_queue, StringComparison.Ordinal))
                break;
            if (row.At > now)
                return (due, from, row.At);
            due.Add(row);
            from = key;
            if ((bytes += TimerLimits.BytesOf(row)) < sends.Limits.PageBytes)
                continue;
            _page = due.Count; // the page is full
            break;
        }
        return (due, from, DateTimeOffset.MaxValue);
    }

    /// <returns>When those that were not sent want another look.</returns>
    private async ValueTask<DateTimeOffset> SendAsync(
        List<TimerRow> due, DateTimeOffset now, JournalOffset head, CancellationToken cancellationToken)
    {
        if (due.Count == 0)
            return DateTimeOffset.MaxValue;
        var named = await context.Table.GetManyAsync([.. due.Select(row => TimerTable.KeyOf(row.Timer))], cancellationToken)
            .ConfigureAwait(false);
        // A sink that rolled back between the queries would show a pending timer as cancelled, or a cancelled one as pending.
        await WaitForTableAsync(head, cancellationToken).ConfigureAwait(false);
        if (_hasRolledBack)
            return now;
        var (started, before, again) = sends.Take(Held.Without(due), row => !context.Book.Tenants.IsDeleted(row.Command?.Scope())
            && named.GetValueOrDefault(TimerTable.KeyOf(row.Timer))?.Version == row.Version, now);
        sender.Send(started);
        if (due.Count == _page)
            await sends.DrainAsync(before, cancellationToken).ConfigureAwait(false);
        return again;
    }

    private static DateTimeOffset Earlier(DateTimeOffset one, DateTimeOffset other) => one < other ? one : other;
}
