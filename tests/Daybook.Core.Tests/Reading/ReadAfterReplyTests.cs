using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Remote;
using Daybook.Memory;
using Daybook.Testing.Faults;
using Daybook.Testing.Simulation;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Reading;

/// <summary>Reads that begin after a transaction's reply, and before its participant has recorded the commit. Time is simulated.</summary>
public sealed class ReadAfterReplyTests : IPartitionNetwork
{
    private static readonly string s_from = TwoProcesses.KeyIn(0, "wallet"), s_to = TwoProcesses.KeyIn(1, "wallet");
    private static readonly StreamId s_payee = StreamId.For("wallet", s_to);

    private readonly SimulatedScheduler _scheduler = new(seed: 1);
    private readonly HeldMessages<DecisionMessage> _commits = new();
    private Book _owner = null!, _peer = null!;
    private FaultyLedgerStore _ledgers = null!;
    private DaybookException? _refusal;

    public static IEnumerable<object[]> Reads =>
        from read in (string[])["all", "category", "partition", "head", "streams", "transactions"]
        from process in (string[])["owner", "peer", "client"]
        select new object[] { read, process };

    [Theory, MemberData(nameof(Reads))]
    public void Read_includes_the_whole_transaction(string read, string process) => Run(async () =>
    {
        var count = CountAsync(read, StreamsIn(process));
        await Task.Delay(TimeSpan.FromSeconds(2), _scheduler.Time);
        _commits.Release();

        Assert.Equal(2, await count);
    });

    [Theory, InlineData("all", "owner"), InlineData("all", "client"), InlineData("streams", "owner"), InlineData("streams", "peer")]
    public void Read_fails_if_the_commit_never_arrives(string read, string process) => Run(async () =>
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(() => CountAsync(read, StreamsIn(process)));

        Assert.Equal(ErrorCode.Unavailable, refused.Code);
        Assert.Contains("could lack acknowledged events", refused.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Read_fails_at_once_while_the_coordinator_has_no_owner() => Run(
        async () =>
        {
            await _owner.Node.StopAsync(default);
            await Task.Delay(TimeSpan.FromSeconds(2), _scheduler.Time);
            var start = _scheduler.Time.GetTimestamp();

            Assert.True((await Assert.ThrowsAsync<DaybookException>(() => CountAsync("all", _owner.Streams))).IsTransient);
            Assert.InRange(_scheduler.Time.GetElapsedTime(start).TotalSeconds, 0, 1);
        },
        hasNetwork: false);

    [Fact]
    public void Range_that_a_node_serves_to_the_tool_includes_the_commit() => Run(async () =>
    {
        await using var services = new ServiceCollection().AddSingleton<IDaybook>(_owner).AddSingleton(_owner.Time)
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance).BuildServiceProvider();
        using var node = new RunningBook(services, key: null, plugins: () => []);

        var range = RecordPage.OfPartition.RunAsync(node, QueryArguments.Of([("partition", "1")]), default);
        await Task.Delay(TimeSpan.FromSeconds(2), _scheduler.Time);
        _commits.Release();

        Assert.Equal((await _owner.Streams.ReadAsync(s_payee).LastAsync()).Position.Offset.Value + 1, (await range).End);
    });

    [Fact]
    public void Read_waits_until_the_commit_is_durable() => Run(async () =>
    {
        _ledgers.Hold();
        _commits.Release();
        await Task.Delay(TimeSpan.FromSeconds(1), _scheduler.Time);
        var count = CountAsync("partition", _owner.Streams);
        await Task.Delay(TimeSpan.FromSeconds(1), _scheduler.Time);
        _ledgers.Release();

        Assert.Equal(2, await count);
    });

    [Fact]
    public void Reads_wait_for_neither_other_categories_nor_unacknowledged_writes() => Run(async () =>
    {
        var start = _scheduler.Time.GetTimestamp();

        Assert.Empty(await _owner.Streams.StreamsAsync("other").ToListAsync());
        _ledgers.Hold();
        var stalled = _owner.Send(new Change(s_from, 1));
        await _ledgers.WhenHeldAsync(1);
        Assert.Equal(3, await _owner.Streams.ReadAllAsync(filter: new() { Partition = new(0) }).CountAsync());

        Assert.InRange(_scheduler.Time.GetElapsedTime(start).TotalSeconds, 0, 1);
        _ledgers.Release();
        await stalled;
    });

    [Fact]
    public void Waiting_read_can_be_cancelled() => Run(async () =>
    {
        using var cancel = new CancellationTokenSource(TimeSpan.FromSeconds(1), _scheduler.Time);

        var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await _owner.Streams.HeadAsync(cancel.Token));

        Assert.Equal(cancel.Token, error.CancellationToken);
    });

    [Fact]
    public void Read_asks_an_overloaded_owner_again() => Run(async () =>
    {
        _refusal = new(ErrorCode.Overloaded, "Too many requests are under way.");
        var count = CountAsync("all", StreamsIn("client"));
        await Task.Delay(TimeSpan.FromSeconds(1), _scheduler.Time);
        _refusal = null;
        await Task.Delay(TimeSpan.FromSeconds(1), _scheduler.Time);
        _commits.Release();

        Assert.Equal(2, await count);
    });

    ValueTask<byte[]> IPartitionNetwork.AskAsync(PartitionId partition, byte[] request, TimeSpan timeout)
    {
        if (RpcFrame.KindOf(request) != RpcKind.Barrier || _refusal is null)
            return _owner.Node.AnswerAsync(request);
        return new(ResponseError.ToBytes(_refusal));
    }

    void IPartitionNetwork.Send(PartitionId to, byte[] message) => _owner.Node.Receive(message);

    /// <summary>How many of the payee's events a read covers.</summary>
    private async Task<long> CountAsync(string read, IEventStore streams) => read switch
    {
        "all" => await streams.ReadAllAsync().CountAsync(e => e.Recorded.Stream == s_payee),
        "category" => await streams.ReadAllAsync(filter: new() { Category = "wallet" }).CountAsync(e => e.Recorded.Stream == s_payee),
        "partition" => await streams.ReadAllAsync(filter: new() { Partition = new(1) }).CountAsync(),
        "head" => await CountBeforeAsync(await streams.HeadAsync()),
        "streams" => await streams.StreamsAsync("wallet").Where(s => s.Stream == s_payee).Select(s => s.Version.Value).SumAsync(),
        _ => await streams.ReadTransactionsAsync().SelectMany(t => t.Events).CountAsync(e => e.Recorded.Stream == s_payee),
    };

    private async Task<long> CountBeforeAsync(BookPosition head) =>
        await _owner.Streams.ReadAsync(s_payee).CountAsync() - await _owner.Streams.ReadAllAsync(head).CountAsync();

    private IEventStore StreamsIn(string process) => process switch
    {
        "owner" => _owner.Streams,
        "peer" => _peer.Streams,
        _ => BookClient.Remote(_owner.Client.Models, _owner.Node.Book, this, new(), _owner.Options, _scheduler, _owner.Time, null).Streams,
    };

    private void Run(Func<Task> test, bool hasNetwork = true) => _scheduler.Run(async () =>
    {
        _ledgers = new FaultyLedgerStore(new MemoryLedgerStore { Scheduler = _scheduler }, _scheduler);
        var coordinator = new MemoryCoordinator { Scheduler = _scheduler };
        await using var owner = _owner = await OpenAsync();
        await using var peer = hasNetwork ? _peer = await OpenAsync() : null;
        if (hasNetwork)
            owner.Node.StartAll();
        while (!owner.Partitions.All(partition => partition.IsOwned))
            await Task.Delay(TimeSpan.FromSeconds(1), _scheduler.Time);
        await owner.Send(new Open(s_from, 100));
        await owner.Send(new Change(s_from, 10));
        Assert.IsType<Outcome.Accepted>(await owner.Send(new Spread(s_from, [s_to], 5)));
        await test();

        ValueTask<Book> OpenAsync()
        {
            var builder = Books.Builder(_ledgers, coordinator, o => o.Partitions = 2).UseScheduler(_scheduler)
                .Configure(o => o.CommandIdScope = CommandIdScope.Partition); // a search for the id needs an abort, which would be held
            builder.Setup.UseSeams(_ => new() { Network = hasNetwork ? this : null, Transport = _ => _commits });
            return builder.OpenAsync(time: _scheduler.Time);
        }
    });
}
