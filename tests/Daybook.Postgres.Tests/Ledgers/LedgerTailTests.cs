using System.Threading.Channels;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>Following ledgers that another process writes.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class LedgerTailTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task L19_a_reader_learns_of_entries_the_close_and_the_deletion_across_cut_connections()
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        var (owner, follower) = (await stores.OpenAsync(), await stores.OpenAsync(proxy));
        await using var writer = await owner.CreateAsync();
        await using var doomed = await owner.CreateAsync();
        var reader = await follower.OpenAsync(writer.Id);
        var never = (await follower.OpenAsync(doomed.Id)).WaitAsync(new EntryId(0)).AsTask();
        var (first, second) = (reader.WaitAsync(new EntryId(0)).AsTask(), reader.WaitAsync(new EntryId(1)).AsTask());

        proxy.CutAll();
        await writer.AppendAsync("a");
        Assert.True(await first.WaitAsync(Wait.Limit));
        await writer.CloseAsync();
        Assert.False(await second.WaitAsync(Wait.Limit));
        await owner.DeleteAsync(doomed.Id);
        Assert.Equal(ErrorCode.NoSuchLedger, (await never.ErrorAsync()).Code);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_reader_that_does_not_wait_still_finds_later_entries_and_the_end()
    {
        await using var stores = new LedgerStores((await postgres.StartedAsync()).ConnectionString);
        var (owner, follower) = (await stores.OpenAsync(), await stores.OpenAsync());
        await using var writer = await owner.CreateAsync();
        var reader = await follower.OpenAsync(writer.Id);
        await writer.AppendAsync("a");
        Assert.Equal("a"u8.ToArray(), (await reader.ReadAsync(new EntryId(0))).Data.ToArray());

        await writer.AppendAsync("b");
        await using var successor = await owner.CreateAsync();
        await writer.CloseAsync();
        await follower.OpenAsync(successor.Id);
        Assert.Equal((true, new EntryId(1)), (reader.IsClosed, reader.LastAddConfirmed));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Idle_ledgers_cost_one_statement_a_second_together()
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        var (owner, time) = (await stores.OpenAsync(), new SteppedTime());
        var follower = await stores.OpenAsync(o => o with { ConnectionString = LedgerStores.Through(proxy), Time = time });
        var writers = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => owner.CreateAsync().AsTask()));
        var readers = await Task.WhenAll(writers.Select(writer => follower.OpenAsync(writer.Id).AsTask()));
        var waits = readers.Select(reader => reader.WaitAsync(new EntryId(0)).AsTask()).ToList();
        var responses = 0;
        proxy.BeforeClients = bytes => Task.FromResult(Interlocked.Add(ref responses, bytes.Span.Count("SELECT 4\0"u8)));

        var pauses = new List<double>();
        for (var i = 0; i < 8; i++)
            pauses.Add(await time.StepAsync());
        Assert.Equal([20, 40, 80, 160, 320, 640, 1000, 1000], pauses);
        await time.PausedAsync();
        Assert.Equal(8, responses);

        await writers[0].AppendAsync("a");
        await time.StepAsync();
        Assert.True(await waits[0].WaitAsync(Wait.Limit));
        Assert.Equal(20, await time.StepAsync());
        await follower.DisposeAsync();
        Assert.Equal(ErrorCode.Closed, (await waits[1].ErrorAsync()).Code);
    }

    /// <summary>Pauses of up to a second end when the test says so; timeouts are real.</summary>
    private sealed class SteppedTime : TimeProvider
    {
        private readonly Channel<(TimeSpan Pause, Action End)> _pauses = Channel.CreateUnbounded<(TimeSpan, Action)>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == Timeout.InfiniteTimeSpan || dueTime > TimeSpan.FromSeconds(1))
                return base.CreateTimer(callback, state, dueTime, period);
            _pauses.Writer.TryWrite((dueTime, () => callback(state)));
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }

        public Task<bool> PausedAsync() => _pauses.Reader.WaitToReadAsync().AsTask().WaitAsync(Wait.Limit);

        /// <returns>The milliseconds of the pause that it ended.</returns>
        public async Task<double> StepAsync()
        {
            var (pause, end) = await _pauses.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit);
            end();
            return pause.TotalMilliseconds;
        }
    }
}
