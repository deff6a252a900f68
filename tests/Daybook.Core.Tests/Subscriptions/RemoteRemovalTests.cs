using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Core.Tests.Reading;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>Readers in a process that neither orders a removal nor carries it out.</summary>
public sealed class RemoteRemovalTests
{
    private static readonly EventFilter s_filter = new() { Category = "log" };

    [Theory]
    [InlineData("named", false), InlineData("endless", false), InlineData("transactions", false)]
    [InlineData("named", true), InlineData("all", true), InlineData("endless", true), InlineData("transactions", true)]
    public void Reader_gets_nothing_of_a_tenant_after_its_deletion_and_all_else_once(string way, bool isClient) => Run(async shared =>
    {
        await using var standby = shared.StandBy().Book;
        var (others, deletion) = (new HashSet<Position>(), default(Task));

        await foreach (var recorded in Read(way, isClient ? ClientOf(shared.Owner) : standby.Streams))
        {
            deletion ??= shared.Owner.Admin.DeleteTenantAsync("north").AsTask();
            Assert.True(recorded.Metadata.Tenant is null ? others.Add(recorded.Position) : !deletion.IsCompleted);
            if (others.Count == 30)
                break;
            await Task.WhenAny(deletion, shared.WaitAsync(shared.Random.NextDouble() / 2));
        }

        Assert.Equal((30, true), (others.Count, deletion!.IsCompletedSuccessfully));
    });

    [Fact]
    public void Reader_that_cannot_reach_the_coordinator_waits_instead_of_delivering() => Run(async shared =>
    {
        var (standby, records) = shared.StandBy();
        await using var disposing = standby;
        await using var events = Read("endless", standby.Streams).Skip(20).GetAsyncEnumerator();
        await events.MoveNextAsync();
        Assert.Equal("north", events.Current.Metadata.Tenant);
        records.BeforeRead = () => throw new DaybookException(ErrorCode.Unavailable, "The coordinator is down.");

        await shared.Owner.Admin.DeleteTenantAsync("north");
        var next = events.MoveNextAsync().AsTask();
        await shared.WaitAsync(100);

        Assert.False(next.IsCompleted);
        records.BeforeRead = () => shared.WaitAsync(3);
        Assert.True(await next);
        Assert.Null(events.Current.Metadata.Tenant);
    });

    [Fact]
    public void Readers_of_a_process_share_their_checks() => Run(async shared =>
    {
        var ((standby, records), reads) = (shared.StandBy(), 0);
        await using var disposing = standby;
        var readers = Enumerable.Range(0, 20).Select(_ => Read("transactions", standby.Streams).GetAsyncEnumerator()).ToList();
        await Task.WhenAll(readers.Select(each => each.MoveNextAsync().AsTask()));
        await shared.WaitAsync(10);
        records.BeforeRead = () => Task.FromResult(reads++);

        await Task.WhenAll(readers.Select(each => each.MoveNextAsync().AsTask()));

        Assert.InRange(reads, 1, 3);
        await Task.WhenAll(readers.Select(each => each.DisposeAsync().AsTask()));
    });

    [Theory, InlineData(false), InlineData(true)]
    public void Slow_read_of_one_stream_ends_while_removals_cannot_be_checked(bool hangs) => Run(async shared =>
    {
        for (var i = 0; i < 10; i++)
            await ReadingBed.AppendAsync(shared.Owner, "log/long");
        var client = ClientOf(shared.Owner, _ => hangs ? new(new TaskCompletionSource<byte[]>().Task) : Error(ErrorCode.Unavailable));
        var began = shared.Seconds;

        Assert.Equal(10, await CountSlowlyAsync(shared, client.ReadAsync(new StreamId("log/long"))));
        Assert.InRange(shared.Seconds - began, 11, 13);
    });

    [Fact]
    public void Client_reports_damage_that_the_check_finds() => Run(async shared =>
    {
        var damaged = ClientOf(shared.Owner, _ => Error(ErrorCode.Corrupted));

        var error = await Assert.ThrowsAsync<DaybookException>(() => CountSlowlyAsync(shared, Read("all", damaged)));
        Assert.Equal(ErrorCode.Corrupted, error.Code);
    });

    private static ValueTask<byte[]> Error(ErrorCode code) => new(ResponseError.ToBytes(new(code, "It failed.")));

    private static async Task<int> CountSlowlyAsync(SharedBook shared, IAsyncEnumerable<RecordedEvent> events)
    {
        var count = 0;
        await foreach (var _ in events)
        {
            count++;
            await shared.WaitAsync(1);
        }
        return count;
    }

    private static void Run(Func<SharedBook, Task> test) => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(10);
        for (var i = 0; i < 100; i++)
            await shared.Owner.ForTenant("north").Streams.AppendAsync(new StreamId($"log/{i}"), ExpectedVersion.Any,
                new[] { new EventData("noted", "{}"u8.ToArray()) }, CommandId.From("north", $"{i}"));
        await shared.FillAsync(20);
        await test(shared);
    }, seeds: 3, isCluster: true);

    private static IEventStore ClientOf(Book book, Func<byte[], ValueTask<byte[]>>? check = null) => BookClient.Remote(
        new(book.Client.Models.Now, new InjectedObjects(null)), book.Node.Book, new Network(book.Node, check ?? book.Node.AnswerAsync),
        new(), book.Options, book.Scheduler, book.Time, null).Streams;

    private static IAsyncEnumerable<RecordedEvent> Read(string way, IEventStore streams) => way switch
    {
        "named" => streams.SubscribeAsync("mails", s_filter).Select(next => next.Recorded),
        "all" => streams.ReadAllAsync(null, s_filter).Select(next => next.Recorded),
        "endless" => streams.SubscribeAsync(filter: s_filter).Select(next => next.Recorded),
        _ => streams.ReadTransactionsAsync(filter: s_filter).Select(next => next.Events[0].Recorded),
    };

    /// <summary>Lets a test answer the checks for removals.</summary>
    private sealed class Network(BookNode node, Func<byte[], ValueTask<byte[]>> check) : IPartitionNetwork
    {
        public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout) =>
            request.SequenceEqual(RpcFrame.Of(new LastRemovalRpc(partition), node.Book)) ? check(request) : node.AnswerAsync(request);

        public void Send(PartitionId to, byte[] message) => node.Receive(message);
    }
}
