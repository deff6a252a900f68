using System.Text.Json;
using Daybook.Dashboard;
using Daybook.Orleans.Silo;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A web front end that owns nothing shows the book of all silos, and sets going what is parked on one of them.</summary>
public sealed class ClientDashboardTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static volatile bool s_isMended;

    [Fact, Soak]
    public async Task Dashboard_of_a_client_shows_all_silos_and_resumes_a_projection_on_one()
    {
        s_isMended = false;
        await using var cluster = await MemoryCluster.StartAsync(silos: 2,
            book => book.AddProjection<Thirteens, Counted>().UseProjectionSink(_ => new(new MemoryProjections())));
        await using var app = await StartFrontEndAsync(cluster);
        using var client = new ApiClient(new Uri($"{app.Urls.Single()}/dashboard/"));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        await Wait.UntilAsync(async () => (await OverviewAsync(client)).Owned == MemoryCluster.Map.Count, "the owners of all partitions");
        var book = app.Services.GetRequiredService<IDaybook>();
        foreach (var purse in Enumerable.Range(0, 1000).Select(number => $"p{number}").DistinctBy(MemoryCluster.PartitionOf))
            await book.SendAsync(new Fill(purse, 13), CommandId.From("dashboard", purse));

        await Wait.UntilAsync(async () => (await OverviewAsync(client)).Parked.Length == MemoryCluster.Map.Count,
            "a parked projection on each partition");
        Assert.Contains((await client.GetAsync("api/jobs")).Body.GetProperty("jobs").EnumerateArray(),
            job => $"{job.GetProperty("instance")} {job.GetProperty("state")}" == "thirteens waiting");
        s_isMended = true;
        await Wait.UntilAsync(async () =>
        {
            var parked = (await OverviewAsync(client)).Parked;
            foreach (var partition in parked) // one that moves at the moment is not parked, and is asked again
                await client.PostAsync("api/actions/resume", $$"""{"projection":"thirteens","partition":{{partition}}}""",
                    headers: ("Sec-Fetch-Site", "same-origin"));
            return parked.Length == 0;
        }, "no parked projection");
        await app.StopAsync();
    }

    [Fact, Soak]
    public async Task O6_operator_moves_a_partition_to_another_silo_and_no_command_is_lost()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        await using var app = await StartFrontEndAsync(cluster);
        using var client = new ApiClient(new Uri($"{app.Urls.Single()}/dashboard/"));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var (from, to) = (cluster.Silos[0], cluster.Silos[1]);
        var purse = MemoryCluster.PursesOf(from).First();
        var partition = MemoryCluster.PartitionOf(purse);
        Assert.Contains("move", (await client.GetAsync("api/actions")).Body.EnumerateArray().Select(action => action.GetString()));

        // The silos are in one process, so they have one name. What is moved goes to the silo of the partition that is named.
        var beside = MemoryCluster.PartitionOf(MemoryCluster.PursesOf(to).First());
        await app.Services.GetRequiredService<IBookHost>().Network!.MoveAsync(partition, beside, CancellationToken.None);
        var book = app.Services.GetRequiredService<IDaybook>();
        for (var sent = 0; !MemoryCluster.StatusOf(to)[partition.Value].IsOwned; sent++)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill(purse, 1), CommandId.From("moving", $"{sent}")));

        await cluster.AddAsync(); // the places of all partitions are looked at again
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill(purse, 1), CommandId.From("moved", purse)));
        Assert.True(MemoryCluster.StatusOf(to)[partition.Value].IsOwned);
        await app.StopAsync();
    }

    [Fact, Soak]
    public async Task Dashboard_of_a_client_shows_the_skew_and_crossing_share_of_all_silos()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        await using var app = await StartFrontEndAsync(cluster);
        using var client = new ApiClient(new Uri($"{app.Urls.Single()}/dashboard/"));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        await Wait.UntilAsync(async () => (await client.GetAsync("api/partitions")).Body.GetProperty("rows").EnumerateArray()
            .All(row => row.GetProperty("load").ValueKind == JsonValueKind.Object), "all owners were measured");
        var (here, there) = (MemoryCluster.PursesOf(cluster.Silos[0]).First(), MemoryCluster.PursesOf(cluster.Silos[1]).First());
        var book = app.Services.GetRequiredService<IDaybook>();

        foreach (var (number, purse) in new[] { here, here, there }.Index())
            await book.SendAsync(new Fill(purse, 1), CommandId.From("skew", $"{number}"));
        await book.SendAsync(new Pay(here, there, 1), CommandId.From("skew", "pay"));

        var load = default(JsonElement);
        await Wait.UntilAsync(async () =>
        {
            load = (await client.GetAsync("api/overview")).Body.GetProperty("distribution").GetProperty("load");
            return load.GetProperty("crossing") is { ValueKind: JsonValueKind.Number } share && share.GetDouble() > 0;
        }, "the payment was counted");
        Assert.Equal(0.25, load.GetProperty("crossing").GetDouble(), 3);
        Assert.Equal(0.75 * MemoryCluster.Map.Count, load.GetProperty("skew").GetDouble(), 3);
        await app.StopAsync();
    }

    [Fact, Soak]
    public async Task Client_without_read_models_shows_the_documents_of_all_silos_and_pauses_their_projection()
    {
        s_isMended = true;
        await using var cluster = await MemoryCluster.StartAsync(silos: 2,
            book => book.AddProjection<Thirteens, Counted>().UseProjectionSink(_ => new(new MemoryProjections())));
        await using var app = await StartFrontEndAsync(cluster);
        using var client = new ApiClient(new Uri($"{app.Urls.Single()}/dashboard/"));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var book = app.Services.GetRequiredService<IDaybook>();

        foreach (var purse in cluster.Silos.Select(silo => MemoryCluster.PursesOf(silo).First()))
        {
            await book.SendAsync(new Fill(purse, 1), CommandId.From("document", purse));
            await Wait.UntilAsync(
                async () => $"{await FindAsync($"thirteens&key=purse/{purse}")}".Contains("Events", StringComparison.Ordinal),
                "the document is shown");
        }
        Assert.Equal(JsonValueKind.Null, (await FindAsync("thirteens&key=none")).GetProperty("document").ValueKind);
        Assert.Contains("Those with documents are", $"{await FindAsync("other&key=none")}", StringComparison.Ordinal);

        await client.PostAsync("api/actions/pause-consumer", """{"name":"thirteens"}""", headers: ("Sec-Fetch-Site", "same-origin"));
        Assert.Equal("thirteens", (await client.GetAsync("api/pauses")).Body[0].GetProperty("name").GetString());
        await app.StopAsync();

        async Task<JsonElement> FindAsync(string query) => (await client.GetAsync($"api/document?projection={query}")).Body;
    }

    private static async Task<WebApplication> StartFrontEndAsync(MemoryCluster cluster)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddAuthorizationBuilder().AddPolicy("all", policy => policy.RequireAssertion(_ => true));
        cluster.AddClient(builder);
        var app = builder.Build();
        app.MapDaybookDashboard(configure: options => (options.ActionPolicy, options.AllowLocalRequests) = ("all", true));
        await app.StartAsync();
        return app;
    }

    private static async Task<(int Owned, int[] Parked)> OverviewAsync(ApiClient client)
    {
        var seen = (await client.GetAsync("api/overview")).Body;
        return (seen.GetProperty("partitions").GetProperty("owned").GetInt32(), [.. seen.GetProperty("halted").EnumerateArray()
            .Where(halted => halted.GetProperty("state").GetString() == "Parked")
            .Select(halted => halted.GetProperty("partition").GetInt32())]);
    }

    public sealed record Counted(int Events);

    [Projection("thirteens", Version = 1, Order = ProjectionOrder.ByPartition)]
    public sealed class Thirteens : IDocumentProjection<Counted>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Counted Apply(string key, Counted? document, ProjectedEvent projected) =>
            s_isMended ? new Counted((document?.Events ?? 0) + 1) : throw new InvalidOperationException("Thirteen brings bad luck.");
    }
}
