using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Projections;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Projections;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

/// <summary>Sinks that lose commits while the book runs. The clock stands still unless a test moves it.</summary>
public sealed class LostCommitTests
{
    private readonly ManualTime _time = new();

    [Theory, InlineData(true), InlineData(false)]
    public async Task Wait_for_a_lost_commit_returns_once_it_is_applied_again(bool isPolled)
    {
        var sink = SinkOf(isPolled);
        await using var book = await Builder(sink).OpenAsync(time: _time);
        var filled = await SettleAsync(book, 5);

        sink.Lose();
        await book.ProjectedAsync(filled);

        Assert.Equal(5, await book.SumAsync("a"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Loss_on_an_idle_partition_is_repaired_without_a_wait_or_an_event(bool isPolled)
    {
        var sink = SinkOf(isPolled);
        await using var book = await Builder(sink).OpenAsync(time: _time);
        await SettleAsync(book, 5);

        sink.Lose();

        await TickUntilAsync(async () => await book.SumAsync("a") is not null);
        Assert.Equal(5, await book.SumAsync("a"));
    }

    [Fact]
    public async Task Batch_that_finds_its_claim_lost_does_not_stop_the_projection()
    {
        var sink = new LosingSink();
        await using var book = await Builder(sink).OpenAsync(time: _time);
        await SettleAsync(book, 5);

        sink.Lose();
        await book.FillAsync("a", 2);
        await Wait.UntilAsync(() => book.Projections.Status[0].State != ProjectionState.Running, "the batch had failed");

        Assert.True(book.Projections.Status is [{ State: ProjectionState.Retrying, Code: ErrorCode.VersionMismatch, Lag: > 0 }]);
        await TickUntilAsync(async () => await book.SumAsync("a") == 7);
    }

    [Fact]
    public async Task F2_overtaken_owner_still_stops()
    {
        var sink = new LosingSink();
        await using var book = await Builder(sink).OpenAsync(time: _time);
        await SettleAsync(book, 5);

        await sink.Writer(new PotSums()).StartAsync(default, new Epoch(100));
        var filled = await book.FillAsync("a", 2);

        await Assert.ThrowsAsync<DaybookException>(() => book.ProjectedAsync(filled));
        Assert.Equal((ErrorCode.StaleEpoch, 5), (book.Projections.Status[0].Code, await book.StaleSumAsync("a")));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Parked_projection_applies_again_what_came_before_its_event(bool isPolled)
    {
        var sink = SinkOf(isPolled);
        await using var book = await Builder(sink).OpenAsync(time: _time);
        var filled = await SettleAsync(book, 5);
        var poison = await book.FillAsync("a", PotSums.Poison);
        await Assert.ThrowsAsync<DaybookException>(() => book.ProjectedAsync(poison));

        sink.Lose();
        await book.ProjectedAsync(filled);

        Assert.Equal(5, await book.StaleSumAsync("a"));
        Assert.Equal(ErrorCode.PoisonEvent, (await Assert.ThrowsAsync<DaybookException>(() => book.ProjectedAsync(poison))).Code);
    }

    [Fact]
    public async Task One_query_checks_all_partitions()
    {
        var sink = new PolledSink();
        await using var book = await new DaybookBuilder().UseMemory().UseProjectionSink(_ => new(sink)).AddHandlers(typeof(PotHandlers))
            .AddProjection<PotSumsByPartition, PotSum>().Configure(o => o.Partitions = 3).OpenAsync(time: _time);
        await Task.WhenAll(Enumerable.Range(0, 30).Select(i => book.FillAsync($"p{i}", 1)));

        await TickUntilAsync(() => Task.FromResult(sink.MostKeys > 2));

        Assert.Equal(3, sink.MostKeys);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Timer_fires_although_the_sink_has_lost_it(bool isPolled)
    {
        var sink = SinkOf(isPolled);
        await using var book = await Builder(sink).AddTimers().OpenAsync(time: _time);
        await book.FillAsync("a", 5);
        var set = (Outcome.Accepted)await book.Send(new FillPotLater("a", 2, TimeSpan.FromSeconds(1)));
        await book.Projections.WaitForAsync("daybook_timers", set.Position, Runs.Limit);

        sink.Lose();

        await TickUntilAsync(async () => (await book.ReadAsync<Pot>("a")).State!.Amount != 5);
        Assert.Equal(new Pot(7), (await book.ReadAsync<Pot>("a")).State);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Timer_is_not_taken_for_cancelled_when_the_sink_loses_it_between_two_queries(bool isPolled)
    {
        var sink = SinkOf(isPolled);
        sink.Getting = () =>
        {
            sink.Getting = null;
            sink.Lose();
        };
        await using var book = await Builder(sink).AddTimers().OpenAsync(time: _time);
        await book.FillAsync("a", 5);
        await book.Send(new FillPotLater("a", 2, TimeSpan.FromSeconds(1)));

        await TickUntilAsync(async () => (await book.ReadAsync<Pot>("a")).State!.Amount != 5);
        Assert.Equal(new Pot(7), (await book.ReadAsync<Pot>("a")).State);
        Assert.Null(sink.Getting);
    }

    [Fact]
    public async Task L21_truncation_does_not_trust_a_flush_that_came_after_a_loss()
    {
        var sink = new PolledSink();
        var released = new ReleasedBook(builder => Add(builder, sink));
        await using var book = await released.OpenAsync();
        var filled = await book.FillAsync("a", 5);
        var flushed = new List<int?>();
        sink.Flushing = () =>
        {
            if (flushed.Count == 0)
                sink.Lose();
            flushed.Add(book.StaleSumAsync("a").Result);
        };

        await ReleasedBook.TruncateAsync(book);

        Assert.Equal([null, 5], flushed.Take(2));
        await book.ProjectedAsync(filled);
        Assert.Equal(5, await book.SumAsync("a"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Batch_during_the_call_confirms_a_position_until_a_failure_or_a_recheck(bool fails)
    {
        var writer = new LosingSink().Writer(new PotSums());
        var guard = new CheckpointGuard(null, writer, new MemoryEventFeed(default), [], Scheduler.ThreadPool, (_, _) => { });
        var status = new ProjectionStatus
        {
            Projection = writer.Projection, Partition = default, State = ProjectionState.Running, Checkpoint = new(5), Head = new(9),
        };

        guard.Observe(new RunnerInput.Applied(), status, closedRounds: 2);
        guard.Observe(new RunnerInput.CaughtUpTold(), status, closedRounds: 3);

        Assert.True(guard.HasConfirmed(new(4), sinceRound: 1));
        Assert.False(guard.HasConfirmed(new(5), sinceRound: 1));
        Assert.False(guard.HasConfirmed(new(4), sinceRound: 2));
        if (fails)
            guard.Observe(new RunnerInput.Failed(new IOException()), status, closedRounds: 3);
        else
            guard.Recheck(found: null);
        Assert.False(guard.HasConfirmed(new(4), sinceRound: 1));
    }

    private static LosingSink SinkOf(bool isPolled) => isPolled ? new PolledSink() : new LosingSink();

    private static DaybookBuilder Builder(LosingSink sink) => Add(new DaybookBuilder().UseMemory(), sink);

    private static DaybookBuilder Add(DaybookBuilder builder, LosingSink sink) => builder.UseProjectionSink(_ => new(sink))
        .AddHandlers(typeof(PotHandlers)).AddProjection<PotSums, PotSum>().Configure(o => o.Partitions = 1);

    /// <summary>Fills a pot, and waits until the projection has nothing left to write.</summary>
    private static async Task<Position> SettleAsync(Book book, int amount)
    {
        await book.Jobs.IdleAsync(Runs.Limit);
        var filled = await book.FillAsync("a", amount);
        await book.Jobs.IdleAsync(Runs.Limit);
        Assert.True(book.Projections.Status[0].Checkpoint > filled.Offset);
        return filled;
    }

    private Task TickUntilAsync(Func<Task<bool>> holds) => Wait.UntilAsync(
        () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return holds();
        },
        "the sink had been checked");
}
