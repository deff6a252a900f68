using System.Text;
using Daybook.Messaging.Nats;
using Daybook.Messaging.Tests.Brokers;
using Daybook.Servers.Debian;
using Daybook.Servers.Nats;
using Daybook.Servers.Network;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace Daybook.Messaging.Tests.Nats;

/// <summary>A NATS server that the tests of a class share.</summary>
public sealed class SharedNats() : SharedServer<NatsServer>(NatsServer.StartAsync), IAsyncLifetime;

[Integration]
public sealed class NatsTests(SharedNats shared) : BrokerTests, IClassFixture<SharedNats>
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_server_killed_while_it_stores_events_has_each_of_them_once()
    {
        await using var book = new OutletBook(await BrokerAsync("killed"));
        await book.OpenAsync();
        var first = await book.NoteManyAsync(1, 300);
        var server = await shared.StartedAsync();
        for (var kill = 0; kill < 2; kill++)
        {
            await server.RestartAsync();
            await book.PublishedAsync(await book.NoteAsync("note/0", kill + 1000));
            await book.NoteManyAsync(2000 + kill * 200, 200);
        }
        await book.PublishedAsync([.. first, .. await book.NoteManyAsync(5000, 10)]);

        await book.ExpectAllOnceAsync(partition => ReadAsync("killed", partition));
    }

    /// <summary>A server on which two partitions begin at the same moment reports to one of them that the subjects are taken: by the
    /// stream that it wants.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task A_stream_that_another_partition_makes_at_the_same_moment_is_used()
    {
        var server = await shared.StartedAsync();
        await using var connection = new NatsConnection(new NatsOpts { Url = server.Url });
        var context = new NatsJSContext(connection);
        await context.CreateStreamAsync(new StreamConfig("other", ["test.moment.*"]));
        await using var proxy = FaultProxy.Start(server.Port);
        proxy.BeforeClients = async bytes =>
        {
            if (!Encoding.UTF8.GetString(bytes.Span).Contains("overlap", StringComparison.Ordinal))
                return;
            await context.DeleteStreamAsync("other");
            await context.CreateStreamAsync(new StreamConfig("test_moment", ["test.moment.*"]));
        };

        await using var publisher = await new NatsBroker($"nats://{proxy.Address}", "test.moment")
            .ClaimAsync(Outgoing.Producer(Guid.NewGuid(), epoch: 1));

        Assert.Null(publisher.Last);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_full_stream_is_named_and_takes_the_event_once_it_has_room()
    {
        await using var connection = new NatsConnection(new NatsOpts { Url = (await shared.StartedAsync()).Url });
        var context = new NatsJSContext(connection);
        var config = new StreamConfig("test_full", ["test.full.*"]) { MaxMsgs = 1, Discard = StreamConfigDiscard.New };
        await context.CreateStreamAsync(config);
        await using var book = new OutletBook(await BrokerAsync("full"));
        await book.OpenAsync();

        var position = await book.NoteAsync("note/a", 1, 2);
        await Wait.UntilAsync(() => book.StatusOf(position).Error is not null, "the outlet failed");

        Assert.Contains("the stream or its storage is full", book.StatusOf(position).Error, StringComparison.Ordinal);
        await context.UpdateStreamAsync(config with { MaxMsgs = 10 });
        await book.PublishedAsync(position);
        await book.ExpectAllOnceAsync(partition => ReadAsync("full", partition));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_work_queue_with_the_stream_as_source_is_refused_on_a_server_that_would_lose_its_messages()
    {
        await using var connection = new NatsConnection(new NatsOpts { Url = (await shared.StartedAsync()).Url });
        var (context, broker) = (new NatsJSContext(connection), await BrokerAsync("sourced"));
        var producer = Outgoing.Producer(Guid.NewGuid(), epoch: 1);
        StreamSource[] sources = [new() { Name = "test_sourced" }];
        await context.CreateStreamAsync(new StreamConfig { Name = "copy", Sources = sources });
        await (await broker.ClaimAsync(producer)).DisposeAsync();
        await context.CreateStreamAsync(new StreamConfig { Name = "jobs", Sources = sources, Retention = StreamConfigRetention.Workqueue });

        var error = await Record.ExceptionAsync(async () => await (await broker.ClaimAsync(producer)).DisposeAsync());

        if (Version.Parse(connection.ServerInfo!.Version) >= new Version(2, 10, 14))
            Assert.Null(error);
        else
            Assert.Contains("'jobs' has 'test_sourced' as a source", error?.Message, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task An_idle_outlet_publishes_a_lost_tail_again()
    {
        await using var connection = new NatsConnection(new NatsOpts { Url = (await shared.StartedAsync()).Url });
        var (context, time) = (new NatsJSContext(connection), new SkippingTime());
        await using var book = new OutletBook(await BrokerAsync("idle"));
        await book.OpenAsync(time);
        var first = await book.NoteAsync("note/a", 1, 2);
        await book.PublishedAsync(await book.NoteAsync("note/a", 3));

        // Like a restore from a backup that has only the first message.
        var kept = (await ReadAsync("idle", first.Partition.Value))[0];
        var headers = new NatsHeaders();
        foreach (var (name, value) in kept.Headers.Where(header => !header.Key.StartsWith("Nats-", StringComparison.Ordinal)))
            headers[name] = value;
        await context.PurgeStreamAsync("test_idle", new StreamPurgeRequest());
        (await context.PublishAsync($"test.idle.{first.Partition}", kept.Body, headers: headers)).EnsureSuccess();
        await Wait.UntilAsync(async () =>
        {
            time.Skip(TimeSpan.FromSeconds(30));
            return (await context.GetStreamAsync("test_idle")).Info.State.Messages >= 3;
        }, "the outlet published the lost messages");

        await book.ExpectAllOnceAsync(partition => ReadAsync("idle", partition));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("twin", "Nats-Msg-Id", "same", 2)]
    [InlineData("rollup", "Nats-Rollup", "all", 1)]
    [InlineData("expected", "Nats-Expected-Stream", "other", 1)]
    public async Task A_header_that_makes_the_server_drop_a_message_parks_the_outlet_at_it(string place, string name, string value, int at)
    {
        var headers = new Dictionary<string, string> { [name] = value };
        await using var book = new OutletBook(await BrokerAsync(place), e => Message.Of(e) with { Headers = headers });
        await book.OpenAsync();

        var status = await book.ParkedAsync(await book.NoteAsync("note/a", 1, 2));

        Assert.Equal(at, status.ParkedAt!.Version.Value);
    }

    /// <summary>Pins that the client counts the headers. The server would only close the connection.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task A_message_that_only_its_headers_make_too_large_is_refused()
    {
        var book = Guid.NewGuid();
        await using var publisher = await (await BrokerAsync("edge")).ClaimAsync(Outgoing.Producer(book, epoch: 1));

        var refused = await Assert.ThrowsAsync<MessageRefusedException>(
            () => publisher.PublishAsync([Outgoing.Message(book, epoch: 1, offset: 0, new byte[1024 * 1024 - 10])]).AsTask());

        Assert.Matches(@"566 bytes of body and about \d{3} bytes of headers\. Together they are more than", refused.Message);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_sealed_stream_parks_the_outlet_without_blaming_an_event()
    {
        await using var connection = new NatsConnection(new NatsOpts { Url = (await shared.StartedAsync()).Url });
        var context = new NatsJSContext(connection);
        var stream = await context.CreateStreamAsync(new StreamConfig("test_sealed", ["test.sealed.*"]));
        await context.UpdateStreamAsync(stream.Info.Config with { Sealed = true });
        await using var book = new OutletBook(await BrokerAsync("sealed"));
        await book.OpenAsync();

        var status = await book.ParkedAsync(await book.NoteAsync("note/a", 1));

        Assert.Contains("sealed stream", status.Error, StringComparison.Ordinal);
        Assert.Null(status.ParkedAt);
    }

    protected override byte[] TooLarge => new byte[2 * 1024 * 1024];

    protected override async Task<IBroker> BrokerAsync(string place) =>
        new NatsBroker(new NatsOpts { Url = (await shared.StartedAsync()).Url, RequestTimeout = TimeoutAt(place) }, $"test.{place}");

    protected override async Task<IReadOnlyList<Received>> ReadAsync(string place, int partition) =>
        await ReadAsync(await shared.StartedAsync(), place, partition);

    internal static async Task<IReadOnlyList<Received>> ReadAsync(NatsServer server, string place, int partition)
    {
        await using var connection = new NatsConnection(new NatsOpts { Url = server.Url, HeaderEncoding = Encoding.UTF8 });
        var consumer = await new NatsJSContext(connection).CreateOrderedConsumerAsync($"test_{place}");
        var received = new List<Received>();
        await foreach (var message in consumer.FetchNoWaitAsync<byte[]>(new NatsJSFetchOpts { MaxMsgs = 10_000 }))
        {
            if (message.Subject == $"test.{place}.{partition}") // servers before 2.10 ignore the filter that the client sends
                received.Add(new Received(message.Headers!.ToDictionary(h => h.Key, h => h.Value.ToString()), message.Data!));
        }
        return received;
    }

    protected override async Task WithoutBrokerAsync(Func<Task> meanwhile)
    {
        var server = await shared.StartedAsync();
        await server.KillAsync();
        await meanwhile();
        await server.RestartAsync();
    }
}
