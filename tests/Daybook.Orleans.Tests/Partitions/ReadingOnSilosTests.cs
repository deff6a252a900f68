using System.Collections.Concurrent;
using Daybook.Orleans.Silo;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>The events of all streams are read from silos and clients as from a book in one process.</summary>
public sealed class ReadingOnSilosTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int Purses = 20;

    [Fact]
    public async Task O6_subscribers_on_a_silo_and_a_client_see_each_event_once_while_partitions_move()
    {
        const int Rounds = 30;
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var client = MemoryCluster.BookOf(await cluster.ConnectAsync());
        var following = Task.WhenAll(
            FollowAsync(client.Streams, Purses * Rounds), FollowAsync(MemoryCluster.BookOf(cluster.Silos[0]).Streams, Purses * Rounds));
        for (var round = 0; round < Rounds; round++)
        {
            var replacing = round == 10 ? cluster.ReplaceAsync(cluster.Silos[1]) : Task.CompletedTask;
            await Task.WhenAll(Enumerable.Range(0, Purses).Select(async i =>
                Assert.IsType<Outcome.Accepted>(await client.SendAsync(new Fill($"p{i}", 1), CommandId.From($"fill {i}", $"{round}")))));
            await replacing;
        }
        await following;
    }

    [Fact]
    public async Task Client_lists_streams_and_reads_from_a_position()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var book = MemoryCluster.BookOf(await cluster.ConnectAsync());
        for (var i = 0; i < Purses; i++)
            await book.SendAsync(new Fill($"p{i}", 1), CommandId.From("fill", $"{i}"));
        var listed = await book.Streams.StreamsAsync("purse").ToListAsync();
        Assert.Equal(Purses, listed.Count);
        Assert.All(listed, stream => Assert.True(stream is { Version.Value: 1, LastEventAt: not null }));
        var head = await book.Streams.HeadAsync();
        Assert.Equal(head, await MemoryCluster.BookOf(cluster.Silos[0]).Streams.HeadAsync());
        var large = Enumerable.Repeat(new EventData("note", new byte[1000]), 900).ToArray();
        for (var i = 0; i < 5; i++)
            await book.Streams.AppendAsync(new StreamId("notes"), ExpectedVersion.Any, large, CommandId.From("note", $"{i}"));
        Assert.Equal(Enumerable.Range(1, 4500),
            await book.Streams.ReadAllAsync(head).Select(e => (int)e.Recorded.Version.Value).ToListAsync());
    }

    [Fact, Soak]
    public async Task Client_and_silo_share_a_named_subscription_and_what_it_has_parked()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var client = MemoryCluster.BookOf(await cluster.ConnectAsync());
        var (handled, byClient, bySilo, parked) = (new ConcurrentBag<StreamId>(), 0, 0, 0);
        using var enough = new CancellationTokenSource();
        var sharing = Task.WhenAll(
            HandleAsync(client.Streams, recorded => byClient++),
            HandleAsync(MemoryCluster.BookOf(cluster.Silos[0]).Streams, recorded => bySilo++));
        for (var sent = 0; byClient == 0 || bySilo == 0; sent++)
            await client.SendAsync(new Fill($"p{sent}", 1), CommandId.From("fill", $"{sent}"));
        await Wait.UntilAsync(async () => (await client.Streams.ParkedAsync("mails")).Count == 1, "the first event is parked");
        await client.Streams.ReplayAsync((await client.Streams.ParkedAsync("mails")).Single());
        await Wait.UntilAsync(async () => (await client.Streams.ParkedAsync("mails")).Count == 0, "it was replayed");
        enough.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sharing);
        Assert.Distinct(handled);

        async Task HandleAsync(IEventStore streams, Action<RecordedEvent> count)
        {
            await foreach (var next in streams.SubscribeAsync("mails", new EventFilter { Category = "purse" },
                cancellationToken: enough.Token))
            {
                if (next.Recorded.Stream.Value == "purse/p0" && Interlocked.Increment(ref parked) == 1)
                    next.Park("not now");
                else
                    handled.Add(next.Recorded.Stream);
                count(next.Recorded);
            }
        }
    }

    private static async Task FollowAsync(IEventStore streams, int events)
    {
        var versions = new Dictionary<StreamId, long>();
        await foreach (var next in streams.SubscribeAsync(filter: new EventFilter { Category = "purse" }))
        {
            var recorded = next.Recorded;
            Assert.Equal(versions.GetValueOrDefault(recorded.Stream) + 1, recorded.Version.Value);
            versions[recorded.Stream] = recorded.Version.Value;
            Assert.IsType<Changed>(next.Deserialize());
            if (--events == 0)
                return;
        }
    }
}
