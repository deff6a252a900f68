using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Scheduling;
using Daybook.Testing.Compliance;
using Daybook.Testing.Projections;

namespace Daybook.Core.Tests.Projections;

public sealed class SharedTailTests : IAsyncLifetime
{
    private readonly MemoryEventFeed _feed = new(default);
    private readonly CountingDecoder _decoder = new();
    private readonly MemoryAccount _account = MemoryAccount.Unlimited();
    private readonly BatchLease _lease = new();
    private readonly SharedTail _tail;

    public SharedTailTests() => _tail = new SharedTail(_feed, _decoder, new ProjectionOptions(), Scheduler.ThreadPool, _account);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _tail.DisposeAsync().AsTask();

    [Fact]
    public async Task Event_is_decoded_once_for_all_projections_of_a_host()
    {
        var writers = Enumerable.Range(0, 5).Select(_ => new MemoryProjectionWriter<Tally>(new CountingProjection())).ToArray();
        await using var host = new ProjectionHost(
            writers.Select((w, i) => new Named(w, $"tally{i}")), _decoder, new ProjectionOptions(), TimeProvider.System, new Random(1));
        await host.AttachAsync(_feed, Runs.Limit);
        await host.Context.Jobs.IdleAsync(Runs.Limit); // a runner that starts after the first event reads whole batches alone
        for (var i = 0; i < 500; i++)
        {
            var last = _feed.Append("a", new Added(1, "a"));
            for (var projection = 0; projection < writers.Length && (i < 30 || i % 50 == 0); projection++)
                await host.WaitForAsync($"tally{projection}", last, Runs.Limit);
        }
        for (var projection = 0; projection < writers.Length; projection++)
            await host.WaitForAsync($"tally{projection}", new Position(default, _feed.Head.Plus(-1)), Runs.Limit);
        Assert.All(writers, w => Assert.Equal(500, w.GetAsync("a").AsTask().Result!.Sum));
        Assert.InRange(_decoder.Decoded, 500, 540); // the first runner may read the first few alone
    }

    [Fact]
    public async Task Reader_who_falls_behind_reads_alone_and_meets_the_tail_again()
    {
        for (var i = 0; i < 200_000; i++)
            _feed.Append("a", new Added(1));
        using var fast = _tail.Join();
        using var slow = _tail.Join();
        Assert.Equal(_feed.Head, await ReadToEndAsync(fast, default));
        Assert.Null(await slow.ReadAsync(default, 100, _lease, Runs.Limit));

        _feed.Append("a", new Added(1), new Added(2));
        _feed.Append("a", new Added(3));
        var from = _feed.Head.Plus(-2);
        Assert.Equal(3, (await fast.ReadAsync(from, 100, _lease, Runs.Limit))!.Events.Count);
        var before = _decoder.Decoded;
        var first = await slow.ReadAsync(from, 1, _lease, Runs.Limit);
        Assert.Equal((from.Plus(1), 2), (first!.Next, first.Events.Count)); // a record is never split
        Assert.Equal(new Added(3), (await slow.ReadAsync(first.Next, 1, _lease, Runs.Limit))!.Events.Single().Body);
        Assert.Equal(before, _decoder.Decoded);
    }

    [Fact]
    public async Task Reader_just_ahead_of_a_read_in_flight_waits_and_then_shares()
    {
        using var behind = _tail.Join();
        using var ahead = _tail.Join();
        var (first, gate) = await HoldFirstReadAsync(behind);
        _feed.Append("a", new Added(2));

        var second = ahead.ReadAsync(new JournalOffset(1), 100, _lease, Runs.Limit);
        gate.SetResult();

        Assert.Equal(new Added(2), (await second)?.Events.Single().Body);
        Assert.Equal(new Added(1), (await first)!.Events[0].Body);
        Assert.NotNull(await behind.ReadAsync(new JournalOffset(1), 100, _lease, Runs.Limit));
        Assert.Equal(2, _decoder.Decoded);
    }

    [Fact]
    public async Task Reader_far_ahead_does_not_wait_for_the_catch_up_of_another()
    {
        using var behind = _tail.Join();
        using var ahead = _tail.Join();
        var (first, gate) = await HoldFirstReadAsync(behind);
        for (var i = 0; i <= new ProjectionOptions().BatchRecords; i++)
            _feed.Append("a", new Added(2));

        Assert.Null(await ahead.ReadAsync(_feed.Head.Plus(-1), 100, _lease, Runs.Limit));

        gate.SetResult();
        Assert.NotNull(await first);
    }

    [Fact]
    public async Task Events_are_counted_once_until_the_last_batch_is_released()
    {
        _feed.Append("a", new Added(1));
        var holder = _account.Holder("shared-batches");
        using (TailReader one = _tail.Join(), two = _tail.Join())
        {
            Assert.NotNull(await one.ReadAsync(default, 100, _lease, Runs.Limit));
            Assert.NotNull(await two.ReadAsync(default, 100, _lease, Runs.Limit));
        }
        Assert.Equal(EventWeight.Of(1, 0), holder.Bytes);

        _lease.Dispose();

        Assert.Equal(0, holder.Bytes);
    }

    [Fact]
    public async Task Nothing_is_kept_for_the_last_reader()
    {
        _feed.Append("a", new Added(1));
        _feed.Append("a", new Added(2));
        using var last = _tail.Join();
        using (_tail.Join())
            Assert.NotNull(await last.ReadAsync(default, 1, _lease, Runs.Limit));

        _lease.Dispose();

        Assert.Equal(0, _account.Holder("shared-batches").Bytes);
    }

    [Fact]
    public async Task Single_reader_shares_nothing()
    {
        _feed.Append("a", new Added(1));
        using var only = _tail.Join();
        Assert.Null(await only.ReadAsync(default, 100, _lease, Runs.Limit));
        using (_tail.Join())
            Assert.NotNull(await only.ReadAsync(default, 100, _lease, Runs.Limit));
        Assert.Null(await only.ReadAsync(default, 100, _lease, Runs.Limit));
    }

    [Fact]
    public async Task J8_event_that_cannot_be_decoded_and_a_feed_that_fails_are_left_to_each_reader()
    {
        using var one = _tail.Join();
        using var two = _tail.Join();
        _feed.Append("a", new Added(1));
        _feed.Append("a", new Added(-1));
        var good = await one.ReadAsync(default, 100, _lease, Runs.Limit);
        Assert.Equal((new JournalOffset(1), 1), (good!.Next, good.Events.Count));
        Assert.Equal(good.Next, (await two.ReadAsync(default, 100, _lease, Runs.Limit))!.Next);
        Assert.Null(await one.ReadAsync(good.Next, 100, _lease, Runs.Limit));
        var waiting = two.ReadAsync(new JournalOffset(2), 100, _lease, Runs.Limit);
        _feed.FailWith(new DaybookException(ErrorCode.NotOwner, "gone"));
        Assert.Null(await waiting);
    }

    /// <summary>Appends an event, and holds the tail's read of it before it is decoded.</summary>
    private async Task<(Task<DecodedBatch?> Read, TaskCompletionSource Gate)> HoldFirstReadAsync(TailReader reader)
    {
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _decoder.Gate = gate.Task;
        _feed.Append("a", new Added(1));
        var read = reader.ReadAsync(default, 100, _lease, Runs.Limit).AsTask();
        await _decoder.Reached.Task.WaitAsync(Runs.Limit);
        return (read, gate);
    }

    private async Task<JournalOffset> ReadToEndAsync(TailReader reader, JournalOffset from)
    {
        for (var left = 200_000; left > 0;)
        {
            var batch = (await reader.ReadAsync(from, 10_000, _lease, Runs.Limit))!;
            Assert.InRange(batch.Events.Count, 1, 10_000);
            (from, left) = (batch.Next, left - batch.Events.Count);
        }
        return from;
    }

    /// <summary>Cannot read negative amounts.</summary>
    private sealed class CountingDecoder : IEventDecoder
    {
        private int _decoded;

        internal int Decoded => Volatile.Read(ref _decoded);

        internal Task Gate { get; set; } = Task.CompletedTask;

        internal TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ValueTask PrepareAsync(IReadOnlyList<RecordedEvent> events, CancellationToken cancellationToken)
        {
            Reached.TrySetResult();
            return new(Gate);
        }

        public object? Decode(RecordedEvent recorded)
        {
            Interlocked.Increment(ref _decoded);
            return MemoryEventFeed.Decoder.Decode(recorded) is Added { Amount: >= 0 } added ? added : null;
        }
    }

    private sealed class Named(IProjectionWriter inner, string name) : IProjectionWriter
    {
        public ProjectionId Projection => new(name, 1);

        public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            inner.StartAsync(partition, epoch, cancellationToken);

        public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default) =>
            inner.ApplyAsync(batch, cancellationToken);

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            inner.CaughtUpAsync(partition, epoch, cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) => inner.FlushAsync(cancellationToken);
    }
}
