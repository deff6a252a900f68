using Daybook.Core.Features;
using Daybook.Projections;
using Daybook.Scheduling;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Timers;

public sealed class TimerMemoryTests
{
    private const int Share = 128 << 10;
    private const int Backlog = 2000;

    private readonly DateTimeOffset _now = DateTimeOffset.UtcNow;
    private readonly TimerSends _sends = new(new TimerLimits(() => Share), TimeProvider.System, Scheduler.ThreadPool, () => { });

    [Theory, InlineData(10, true), InlineData(10_000, true), InlineData(10, false)]
    public void Backlog_beyond_the_share_waits_in_the_table(int bodyBytes, bool isCurrent)
    {
        var (_, _, next) = _sends.Take(Due("a", bodyBytes), _ => isCurrent, _now);

        Assert.InRange(_sends.Bytes, 1, Share);
        Assert.Equal(_now.AddSeconds(1), next);
    }

    [Fact]
    public void Type_that_hangs_leaves_room_for_another()
    {
        _sends.Take(Due("a"), _ => true, _now);

        Assert.NotEmpty(_sends.Take(Due("b"), _ => true, _now).Started);
    }

    [Fact]
    public void Failing_timers_beyond_the_share_all_pause_and_are_all_retried()
    {
        var due = Due("a");

        Assert.Equal(Backlog, FailRound(due, _now));
        Assert.InRange(_sends.Bytes, 1, Share);
        Assert.Equal(0, FailRound(due, _now));
        Assert.Equal(Backlog, FailRound(due, _now.AddDays(1)));
    }

    [Fact]
    public void Slow_failures_do_not_starve_later_timers_of_the_same_time()
    {
        var time = new ManualTime();
        var sends = new TimerSends(new TimerLimits(() => Share), time, Scheduler.ThreadPool, () => { });
        var (due, attempts) = (Due("a"), 0);

        for (var round = 0; round < 600 && attempts < 2; round++)
        {
            var started = sends.Take(due, _ => true, time.GetUtcNow()).Started;
            sends.EndRound();
            time.Advance(TimeSpan.FromSeconds(1));
            started.ForEach(send => sends.Postpone(send, new DaybookException(ErrorCode.Unavailable, "The service is down.")));
            attempts += started.Count(send => send.Timer == due[^1].Ended);
        }

        Assert.Equal(2, attempts);
    }

    [Fact]
    public void Pending_timers_without_details_are_still_replaced_and_ended()
    {
        var pending = new PendingTimers(mostDetails: 1);
        var first = new RecordedEvent(new StreamId("seat/a"), new StreamVersion(1), default, "set", default, default!);
        foreach (var name in "abc")
            pending.Apply(first, new CommandScheduled($"{name}", _now, "Expire", []));
        pending.Apply(first with { Version = new StreamVersion(2) }, new CommandScheduled("c", _now, "Expire", []));
        Assert.Equal((3, 1), (pending.Count, pending.All.Count));

        pending.Apply(first, new TimersEnded([.. "abc".Select(name => new EndedTimer(TimerTable.TimerOf(first, $"{name}"), _now, 1))]));

        Assert.Equal((1, 0), (pending.Count, pending.All.Count));
    }

    [Theory, InlineData(-1), InlineData(1)]
    public async Task Settling_reads_only_the_first_timers(int daysAhead)
    {
        var at = _now.AddDays(daysAhead);
        var table = new CountedTable(Due("a").ConvertAll(row => row with { At = at }));

        var due = await new TimerWriter(table, TimeProvider.System, Scheduler.ThreadPool).FirstDueAsync(default, default);

        Assert.Equal(daysAhead < 0 ? at : (DateTimeOffset?)null, due);
        Assert.InRange(table.Sent, 1, 100);
    }

    private int FailRound(List<TimerRow> due, DateTimeOffset now)
    {
        var (attempts, error) = (0, new DaybookException(ErrorCode.Unavailable, "The service is down."));
        foreach (var send in due.SelectMany(row => _sends.Take([row], _ => true, now).Started))
        {
            _sends.Postpone(send, error);
            attempts++;
        }
        _sends.EndRound();
        return attempts;
    }

    private List<TimerRow> Due(string type, int bodyBytes = 10)
    {
        var command = new StoredCommand(Guid.NewGuid(), type, new byte[bodyBytes], "", null, null, null);
        return [.. Enumerable.Range(0, Backlog).Select(_ => new TimerRow(Guid.NewGuid(), _now, 1, command))
            .OrderBy(row => TimerTable.PlaceOf(default, row.Ended), StringComparer.Ordinal)];
    }

    /// <summary>Like a server, it sends every row of a query, however few are used.</summary>
    private sealed class CountedTable(List<TimerRow> rows) : IReadModel<TimerRow>
    {
        public int Sent { get; private set; }

        public ValueTask<TimerRow?> GetAsync(string key, CancellationToken cancellationToken = default) => default;

        public IAsyncEnumerable<KeyValuePair<string, TimerRow>> QueryAsync(
            string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default)
        {
            var sent = rows.Select(row => KeyValuePair.Create(TimerTable.PlaceOf(default, row.Ended), row))
                .Where(row => string.CompareOrdinal(row.Key, from) >= 0).Take(limit).ToList();
            Sent += sent.Count;
            return sent.ToAsyncEnumerable();
        }
    }
}
