using System.Collections.Concurrent;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.ZooKeeper;
using Daybook.ZooKeeper.Recipes;
using Daybook.ZooKeeper.Tests.Client;
using Daybook.ZooKeeper.Tests.Recipes;

namespace Daybook.ZooKeeper.Tests.Coordination;

/// <summary>Books of several processes on the same ledgers: ZooKeeper decides who tries, fencing decides who can.</summary>
[Collection(RecipeCollection.Name)]
public sealed class BookOnZooKeeperTests(RecipeServer shared)
{
    private readonly string _root = RecipeServer.NewRoot();
    private readonly MemoryLedgerStore _ledgers = new(ordersAcrossLedgers: false);

    /// <summary>The clock of the sessions that go through a proxy.</summary>
    private readonly SkippingTime _time = new();

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Standby_that_registers_no_level_is_listed_as_an_older_process_while_it_waits()
    {
        var server = await shared.StartedAsync();
        await using var book = await OpenAsync(server.ConnectString);
        await using var sessions = new SessionKeeper(Clients.Options(server.ConnectString));
        using var stop = new CancellationTokenSource();
        Assert.Empty((await book.Admin.GetUpgradeStatusAsync()).OlderProcesses!);

        var waiting = new ZooKeeperLeases(sessions, _root)
            .AcquireAsync("partitions/0", "process 7 on old-host"u8.ToArray(), cancellationToken: stop.Token);

        await Wait.UntilAsync(
            async () => (await book.Admin.GetUpgradeStatusAsync()).OlderProcesses is ["process 7 on old-host"], "the standby is listed");
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await Wait.UntilAsync(async () => (await book.Admin.GetUpgradeStatusAsync()).OlderProcesses is [], "the standby has left");
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task F1_book_that_is_cut_off_acknowledges_nothing_after_another_took_over()
    {
        var server = await shared.StartedAsync();
        await using var network = FaultProxy.Start(server.Port);
        var sessions = new SessionExpiry(server, network);
        await using var old = await OpenAsync(network.Address, _time);
        var load = new CountingLoad(old);
        await load.RunAsync(100);
        Assert.Equal(100, load.Accepted);

        var opening = OpenAsync(server.ConnectString).AsTask();
        network.HoldAll();
        await Task.WhenAll(sessions.ExpireAllAsync(), load.RunAsync(until: opening));
        await using var next = await opening;
        var taken = await ValueAsync(next);
        Assert.InRange(taken, load.Accepted, load.Accepted + load.InDoubt);

        await load.RunAsync(100);
        Assert.Equal(taken, await ValueAsync(next));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task F4_book_that_is_cut_off_answers_nothing_from_memory()
    {
        var server = await shared.StartedAsync();
        await using var network = FaultProxy.Start(server.Port);
        await using var book = await OpenAsync(network.Address, _time);
        await new CountingLoad(book).RunAsync(1);
        network.HoldAll();
        _time.Skip(Wait.Limit * 9 / 10);
        await Wait.UntilAsync(async () => await RefusesAsync(book), "the book refused to read");
        network.ReleaseAll();
        await Wait.UntilAsync(async () => !await RefusesAsync(book), "the book read again");
        Assert.Equal(1, await ValueAsync(book));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task C4_book_goes_on_with_a_higher_epoch_after_its_session_has_expired()
    {
        var server = await shared.StartedAsync();
        await using var network = FaultProxy.Start(server.Port);
        var sessions = new SessionExpiry(server, network);
        await using var book = await OpenAsync(network.Address, _time);
        var load = new CountingLoad(book);
        await load.RunAsync(10);
        var before = book.Partitions[0].Epoch;
        await network.RefuseConnectionsAsync();
        network.CutAll();
        await sessions.ExpireAllAsync();
        await _time.SkipUntilAsync(() => !book.Partitions[0].IsOwned, "the book stepped down");
        network.AcceptConnections();
        await Wait.UntilAsync(() => book.Partitions[0].Epoch > before, "the book owned its partition again");
        await load.RunAsync(10);
        Assert.Equal(20, load.Accepted);
        Assert.Equal(20, await ValueAsync(book));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task F4_subscribers_of_a_name_share_its_events_and_take_over_from_one_that_is_cut_off()
    {
        var server = await shared.StartedAsync();
        await using var network = FaultProxy.Start(server.Port);
        var sessions = new SessionExpiry(server, network);
        await using var owner = await Builder(server.ConnectString, partitions: 4).OpenAsync();
        await using var standby = Builder(network.Address, partitions: 4, _time).Start();
        using var enough = new CancellationTokenSource();
        var (byOwner, byStandby) = (new ConcurrentBag<StreamId>(), new ConcurrentBag<StreamId>());
        var sharing = Task.WhenAll(HandleAsync(owner, byOwner), HandleAsync(standby, byStandby));

        var sent = 0;
        for (; byOwner.IsEmpty || byStandby.IsEmpty; sent++)
            await owner.SendAsync(new Count($"c{sent}", 1), CommandId.From("count", $"{sent}"));
        await Wait.UntilAsync(() => byOwner.Count + byStandby.Count >= sent, "every event was handled");
        Assert.Distinct(byOwner.Concat(byStandby));
        network.HoldAll();
        _time.Skip(Wait.Limit);
        await sessions.ExpireAllAsync();
        for (var last = sent + 100; sent < last; sent++)
            await owner.SendAsync(new Count($"c{sent}", 1), CommandId.From("count", $"{sent}"));
        await Wait.UntilAsync(() => byOwner.Concat(byStandby).Distinct().Count() == sent, "the owner has taken over");
        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sharing);

        async Task HandleAsync(Book book, ConcurrentBag<StreamId> handled)
        {
            await foreach (var next in book.Streams.SubscribeAsync("mails", cancellationToken: enough.Token))
                handled.Add(next.Recorded.Stream);
        }
    }

    [Fact]
    public async Task Client_of_a_book_logs_where_the_book_does()
    {
        var log = new LogLines();
        await using var book = Builder("127.0.0.1:1", partitions: 1).Start(logging: log);
        await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains("No session on 127.0.0.1:1", StringComparison.Ordinal)),
            "the client logged its failure");
    }

    private static async Task<int> ValueAsync(Book book) => (await book.ReadAsync<Counter>("one")).State?.Value ?? 0;

    private static async Task<bool> RefusesAsync(Book book)
    {
        try
        {
            await ValueAsync(book);
            return false;
        }
        catch (DaybookException refused) when (refused.Code == ErrorCode.NotOwner)
        {
            return true;
        }
    }

    private ValueTask<Book> OpenAsync(string address, TimeProvider? time = null) => Builder(address, partitions: 1, time).OpenAsync();

    private DaybookBuilder Builder(string address, int partitions, TimeProvider? time = null) => new DaybookBuilder()
        .UseLedgers(_ => new ValueTask<ILedgerStore>(_ledgers))
        .UseZooKeeper(Clients.Options(address, time), _root)
        .AddHandlers(typeof(CounterHandlers))
        .Configure(options => options.Partitions = partitions);

    /// <summary>Counts up by one, command after command, and keeps account of the answers.</summary>
    private sealed class CountingLoad(Book book)
    {
        public int Accepted { get; private set; }

        public int InDoubt { get; private set; }

        public async Task RunAsync(int commands)
        {
            for (var i = 0; i < commands; i++)
                await SendAsync();
        }

        public async Task RunAsync(Task until)
        {
            while (!until.IsCompleted)
            {
                await SendAsync();
                await Task.Yield();
            }
        }

        private async Task SendAsync()
        {
            try
            {
                var outcome = await book.SendAsync(new Count("one", 1), new CommandId(Guid.NewGuid()));
                Accepted += outcome is Outcome.Accepted ? 1 : 0;
                InDoubt += outcome is Outcome.InDoubt ? 1 : 0;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                // Nothing was written.
            }
        }
    }
}
