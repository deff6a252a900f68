using Daybook.Hosting;
using Daybook.Memory;
using Daybook.Orleans.Silo;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>Clients read what the projections on silos write.</summary>
public sealed class ClientReadModelTests(ITestOutputHelper output) : ClusterTest(output)
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Client_waits_for_a_projection_and_reads_its_documents()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var cluster = new MemoryCluster(book => book.UsePurseTotals(postgres.ConnectionString));
        await cluster.AddAsync();
        await cluster.AddAsync();
        var client = await cluster.ConnectAsync();
        var book = MemoryCluster.BookOf(client);
        for (var i = 0; i < 10; i++)
        {
            var filled = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill($"p{i}", i + 1), CommandId.From("fill", $"{i}")));
            await client.Services.GetRequiredService<IProjections>().WaitForAsync("purse_totals", filled.Position);
            Assert.Equal(new PurseTotal(i + 1, 1), await client.Services.GetRequiredService<IReadModel<PurseTotal>>().GetAsync($"p{i}"));
        }
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Watches_in_a_client_and_on_a_silo_see_each_change_also_after_the_other_silo_has_left()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var cluster = new MemoryCluster(book => book.UsePurseTotals(postgres.ConnectionString));
        var leaving = await cluster.AddAsync();
        var staying = await cluster.AddAsync();
        var client = await cluster.ConnectAsync();
        using var limit = new CancellationTokenSource(3 * Wait.Limit);
        await using var inClient = CountsOf(client);
        await using var onSilo = CountsOf(staying);

        for (var i = 1; i <= 8; i++)
        {
            if (i == 5)
                await cluster.RemoveAsync(leaving);
            await MemoryCluster.BookOf(staying).SendAsync(new Fill($"p{i}", 1), CommandId.From("fill", $"{i}"));
            Assert.True(await inClient.MoveNextAsync() && await onSilo.MoveNextAsync());
            Assert.Equal((i, i), (inClient.Current, onSilo.Current));
        }

        IAsyncEnumerator<long> CountsOf(IHost host) => host.Services.GetRequiredService<IReadModel<PurseTotal>>()
            .WatchAsync((totals, token) => totals.Query().CountAsync(token)).GetAsyncEnumerator(limit.Token);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Client_follows_the_silos_to_changed_code()
    {
        await using var postgres = await PostgresServer.StartAsync();
        var isChanged = false;
        await using var cluster = new MemoryCluster(book => _ = isChanged
            ? book.UsePostgresProjections(postgres.ConnectionString).AddProjection<DoubledTotals, PurseTotal>()
            : book.UsePurseTotals(postgres.ConnectionString)) { Trusted = OrleansPorts.Silo };
        await cluster.AddPlainAsync();
        var old = await cluster.AddAsync();
        var client = await cluster.ConnectAsync();
        var totals = client.Services.GetRequiredService<IReadModel<PurseTotal>>();
        await MemoryCluster.BookOf(client).SendAsync(new Fill("p", 5), CommandId.From("fill", "1"));
        Assert.Equal(5, (await totals.GetAsync("p"))!.Coins);

        isChanged = true;
        await cluster.AddAsync();
        await cluster.RemoveAsync(old);
        await MemoryCluster.BookOf(client).SendAsync(new Fill("p", 1), CommandId.From("fill", "2"));

        PurseTotal? total = null;
        await Wait.UntilAsync(
            async () => await Record.ExceptionAsync(async () => total = await totals.GetAsync("p")) is null && total!.Coins != 6,
            "the client read the new version");
        Assert.Equal(12, total!.Coins);
    }

    [Fact, Soak]
    public async Task Read_waits_for_the_first_attempt_to_open_the_store()
    {
        var reached = new TaskCompletionSource();
        await using var cluster = new MemoryCluster(book => book.AddProjection<PurseTotalsByPartition, PurseTotal>()
            .UseProjectionSink(async token =>
            {
                await reached.Task.WaitAsync(token);
                return new MemoryProjections();
            }));
        await cluster.AddAsync();
        var totals = (await cluster.ConnectAsync()).Services.GetRequiredService<IReadModel<PurseTotal>>();
        var read = totals.AllowStale().GetAsync("p1").AsTask(); // the client cannot make a store of its own current
        Assert.False(read.IsCompleted);
        reached.SetResult();
        Assert.Null(await read);
    }

    [Fact]
    public async Task Read_of_a_store_that_cannot_be_reached_says_why()
    {
        await using var cluster = new MemoryCluster(book => book.AddProjection<PurseTotals, PurseTotal>()
            .UseProjectionSink(_ => throw new DaybookException(ErrorCode.Unavailable, "The server is down.")));
        await cluster.AddAsync();
        var totals = (await cluster.ConnectAsync()).Services.GetRequiredService<IReadModel<PurseTotal>>();
        var refused = await Assert.ThrowsAsync<DaybookException>(() => totals.GetAsync("p1").AsTask());
        Assert.Equal(ErrorCode.Unavailable, refused.Code);
        Assert.Contains("The server is down.", refused.Message);
    }

    [Fact]
    public async Task Book_that_is_added_after_a_client_is_opened_once()
    {
        await using var cluster = new MemoryCluster();
        await cluster.AddAsync();
        var (builder, opened) = (Host.CreateApplicationBuilder(), 0);
        cluster.AddClient(builder);
        builder.AddDaybook(book => book.UseMemory().UseLedgers(_ =>
        {
            Interlocked.Increment(ref opened);
            return new(new MemoryLedgerStore());
        }));
        using var host = builder.Build();

        await host.StartAsync();
        await host.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        await host.StopAsync();

        Assert.Equal(1, opened);
    }

    [Fact]
    public void Client_that_does_not_know_where_documents_are_is_refused()
    {
        var refused = Assert.Throws<DaybookException>(
            () => Host.CreateApplicationBuilder().AddDaybookClient(book => book.AddProjection<PurseTotals, PurseTotal>()));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
    }

    [Projection("purse_totals")]
    public sealed class DoubledTotals : IDocumentProjection<PurseTotal>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Changed ? [projected.Recorded.Stream.Key] : [];

        public PurseTotal? Apply(string key, PurseTotal? document, ProjectedEvent projected) =>
            new((document?.Coins ?? 0) + (2 * ((Changed)projected.Body).By), (document?.Changes ?? 0) + 1);
    }
}
