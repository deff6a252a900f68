using Daybook.Hosting.Tests.Waiting;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Replicas;

[Integration]
public sealed class WaitedReplyTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Replica_waits_for_both_sides_at_the_owner()
    {
        await using var replicas = new MemoryReplicas { Register = Laps.AddTo };
        var laps = (await replicas.AddOwnerAsync()).Services.GetRequiredService<IReadModel<Lap>>();
        var book = MemoryCluster.BookOf(await replicas.AddAsync());
        for (var sent = 1; sent <= 20; sent++)
        {
            Assert.Null(await Laps.BehindAsync(book, 0));
            Assert.Equal((sent, sent), await Laps.CountsAsync(laps));
        }
        Assert.Equal(["laps"], await Laps.BehindAsync(book, Laps.Parks));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Silos_and_their_client_wait_for_the_receiving_side()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var cluster = await MemoryCluster.StartAsync(
            2, book => Laps.AddTo(book).UsePostgresProjections(server.ConnectionString));
        var books = cluster.Silos.Prepend(await cluster.ConnectAsync()).Select(MemoryCluster.BookOf).ToList();
        var laps = cluster.Silos[0].Services.GetRequiredService<IReadModel<Lap>>();
        await books[1].WaitUntilSettledAsync(Wait.Limit);
        foreach (var (earlier, book) in books.Index())
        {
            Assert.Null(await Laps.BehindAsync(book, 0));
            Assert.Equal((earlier + 1, earlier + 1), await Laps.CountsAsync(laps));
        }
        Assert.Equal(["lapse"], await Laps.BehindAsync(books[0], 0, new() { WaitFor = ["lapse"] }));
        foreach (var book in books)
            Assert.Equal(["laps"], await Laps.BehindAsync(book, Laps.Parks));
    }
}
