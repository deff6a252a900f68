using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Compliance;
using Daybook.Testing.Projections;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

/// <summary>When a runner that has caught up reads and writes. The clock stands still, so whatever happens does not wait for it.</summary>
public sealed class WriteRoundTests : IAsyncLifetime
{
    private static readonly TimeSpan s_tick = new ProjectionOptions().WriteInterval + TimeSpan.FromMilliseconds(1);

    private readonly MemoryEventFeed[] _feeds = [.. Enumerable.Range(0, 3).Select(i => new MemoryEventFeed(new PartitionId(i)))];
    private readonly ManualTime _time = new();
    private readonly GroupedWriter _writer = new();
    private readonly ProjectionHost _host;

    public WriteRoundTests() =>
        _host = new ProjectionHost([_writer], MemoryEventFeed.Decoder, null, _time, new Random(1), null, new OwnScheduler())
        {
            Context = { Memory = new MemoryAccount(16 << 20, 4 << 20, Scheduler.ThreadPool, TimeProvider.System) },
        };

    public async Task InitializeAsync()
    {
        foreach (var feed in _feeds)
            await _host.AttachAsync(feed);
        await LevelAsync();
    }

    public Task DisposeAsync() => _host.DisposeAsync().AsTask();

    [Fact]
    public async Task Lone_event_is_written_at_once()
    {
        _feeds[0].Append("s", new Added(1, "a"));

        await WrittenAsync("0:0-1");
    }

    [Fact]
    public async Task Ignored_records_show_as_done_and_are_stored_with_the_next_event()
    {
        _feeds[0].Append("s", "ignored");
        _feeds[0].Append("s");
        await LevelAsync();
        Assert.Empty(_writer.Written);

        _feeds[0].Append("s", new Added(1, "a"));

        await WrittenAsync("0:0-3");
    }

    [Fact]
    public async Task Ignored_records_are_stored_within_five_seconds()
    {
        foreach (var feed in _feeds)
            feed.Append("s", "ignored");
        await LevelAsync();

        _time.Advance(TimeSpan.FromSeconds(5.001));

        await WrittenAsync("0:0-1", "1:0-1", "2:0-1");
    }

    [Fact]
    public async Task Wait_for_an_ignored_record_returns_only_when_its_checkpoint_is_stored()
    {
        var position = _feeds[1].Append("s", "ignored");
        await LevelAsync();

        await _host.WaitForAsync("tally", position, Runs.Limit);

        Assert.Equal("1:0-1", Assert.Single(_writer.Written));
    }

    [Fact]
    public async Task Build_that_readers_may_be_switched_to_stores_every_checkpoint()
    {
        _feeds[0].Append("s", "ignored");
        await LevelAsync();

        await _host.RunAsync(_writer.Projection, [new ProjectionBuild(_writer) { IsCurrent = false }]);

        await WrittenAsync("0:0-1");
    }

    [Fact]
    public async Task Under_load_a_partition_writes_once_per_tick_unless_somebody_waits()
    {
        await MakeBusyAsync();
        for (var i = 0; i < 20; i++)
            _feeds[0].Append("s", new Added(1, "a"));
        _time.Advance(s_tick);
        await WrittenAsync("0:9-29");
        await LevelAsync();

        await _host.WaitForAsync("tally", _feeds[0].Append("s", new Added(1, "a")), Runs.Limit);

        Assert.Equal(["0:29-30", "0:9-29"], _writer.Written.Order(StringComparer.Ordinal));
        Assert.Equal(22, (await _writer.Model.GetAsync("a"))!.Count);
    }

    [Fact]
    public async Task Wait_for_one_partition_takes_the_others_into_its_round()
    {
        await MakeBusyAsync();
        _feeds[0].Append("s", new Added(1, "a"));
        var waiting = _host.WaitForAsync("tally", new Position(new PartitionId(1), default), Runs.Limit).AsTask();
        _feeds[1].Append("t", new Added(1, "b"));
        await waiting;
        await WrittenAsync("0:9-10", "1:0-1");
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Round_is_held_for_a_command_in_flight_and_a_slow_one_holds_only_one(bool isSlow)
    {
        await MakeBusyAsync();
        var expected = _host.Context.Rounds!.Expected;
        var command = expected.Add();
        var waiting = _host.WaitForAsync("tally", _feeds[0].Append("s", new Added(1, "a")), Runs.Limit).AsTask();
        await Wait.UntilAsync(async () => await _time.NextTimerAsync(Runs.Limit) == ExpectedWaits.LongestHold, "the read was held");
        _feeds[0].Append("s", new Added(1, "a"));
        if (isSlow)
            _time.Advance(ExpectedWaits.LongestHold);
        else
            expected.Remove(command);
        await waiting;

        await _host.WaitForAsync("tally", _feeds[0].Append("s", new Added(1, "a")), Runs.Limit);
        await WrittenAsync("0:11-12", "0:9-11");
    }

    [Theory, InlineData(2, 0), InlineData(30, 10)]
    public void Round_waits_for_a_third_of_the_last_callers_only_if_they_were_many(int callers, int awaited)
    {
        var expected = new ExpectedWaits(Daybook.Scheduling.Scheduler.ThreadPool, new ManualTime());
        for (var i = 0; i < callers; i++)
            expected.Remove(expected.Add());
        expected.RoundClosed();

        var (hold, decided) = (expected.HoldAsync(), 0);
        for (; !hold.IsCompleted && decided < callers; decided++)
            expected.Remove(expected.Add());

        Assert.Equal(awaited, decided);
    }

    [Fact]
    public async Task J8_event_that_fails_after_ignored_ones_parks_at_its_own_offset()
    {
        _feeds[0].Append("s", "ignored");
        await LevelAsync();

        var broken = _feeds[0].Append("s", new Broken());

        await _host.Context.Jobs.SettledAsync(Runs.Limit);
        Assert.Equal(ProjectionState.Parked, _host.Status[0].State);
        Assert.Equal((broken, broken.Offset), (_host.Status[0].ParkedAt?.Position, _host.Status[0].Checkpoint));
    }

    [Fact]
    public async Task Rest_of_a_batch_that_filled_its_memory_does_not_wait_for_a_tick()
    {
        await MakeBusyAsync();
        var full = new ProjectionOptions().BatchRecords;
        for (var i = 0; i < full + 5; i++)
            _feeds[0].Append("s", new Added(1, "a"));

        _time.Advance(s_tick);

        await WrittenAsync($"0:{9 + full}-{14 + full}", $"0:9-{9 + full}");
    }

    [Theory, InlineData(6, "0:12-15 0:9-12"), InlineData(7, "0:12-15 0:15-16 0:9-12")]
    public async Task J8_large_documents_are_written_in_parts_of_whole_records_up_to_a_failing_event(int records, string writes)
    {
        await MakeBusyAsync();
        _writer.Weight = new DocumentWeight();
        for (var i = 0; i < records; i++)
            _feeds[0].Append("s", new Added(1, "b"), new Added(1, "b"), new Added(1, "b"));
        var broken = _feeds[0].Append("s", new Broken());

        _time.Advance(s_tick);

        await Wait.UntilAsync(() => _host.Status[0].State == ProjectionState.Parked, "it parks");
        await WrittenAsync(writes.Split(' '));
        Assert.Equal(broken.Offset, _host.Status[0].Checkpoint);
        Assert.Equal(3 * records, (await _writer.Model.GetAsync("b"))!.Count);
    }

    /// <summary>Leaves the runner of partition 0 waiting for a tick, at offset 9.</summary>
    private async Task MakeBusyAsync()
    {
        for (var i = 0; i < 8; i++)
            _feeds[0].Append("s");
        await LevelAsync();
        _feeds[0].Append("s", new Added(1, "a"));
        await WrittenAsync("0:0-9");
        _writer.Written.Clear();
        await Wait.UntilAsync(async () => await _time.NextTimerAsync(Runs.Limit) == s_tick, "the runner waited for a tick");
    }

    private Task LevelAsync() => _host.Context.Jobs.IdleAsync(Runs.Limit).AsTask();

    private async Task WrittenAsync(params string[] batches)
    {
        await Wait.UntilAsync(() => _writer.Written.Count >= batches.Length, "the batches were written");
        Assert.Equal(batches, _writer.Written.Order(StringComparer.Ordinal));
    }

    /// <summary>With any scheduler but the default one, rounds go by the injected clock.</summary>
    private sealed class OwnScheduler : Scheduler
    {
        public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) => ThreadPool.Queue(work, preferLocal);
    }

    private sealed class GroupedWriter : IGroupedWriter
    {
        internal MemoryProjectionWriter<Tally> Model { get; } = new(new CountingProjection());

        internal ConcurrentQueue<string> Written { get; } = [];

        public ProjectionId Projection => Model.Projection;

        public DocumentWeight? Weight { get; set; }

        public bool Ignores(ProjectedEvent projected) => !new CountingProjection().KeysOf(projected).Any();

        public async ValueTask ApplyAsync(ProjectionBatch batch, Task gathered, CancellationToken cancellationToken)
        {
            await gathered;
            await ApplyAsync(batch, cancellationToken);
        }

        public async ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default)
        {
            await Model.ApplyAsync(batch, cancellationToken);
            Written.Enqueue($"{batch.Partition}:{batch.First}-{batch.Next}");
        }

        public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            Model.StartAsync(partition, epoch, cancellationToken);

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) => default;

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) => default;
    }
}
