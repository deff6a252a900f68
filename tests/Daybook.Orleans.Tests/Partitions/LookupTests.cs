using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class LookupTests(ITestOutputHelper output) : ClusterTest(output)
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Tenant_of_a_client_uses_mutable_states_both_kinds_of_lookup_and_numbered_pages()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var cluster = new MemoryCluster(book =>
            book.AddHandlers(typeof(Links)).AddProjection<Links, Depth>().UsePostgresProjections(postgres.ConnectionString));
        await cluster.AddAsync();
        await cluster.AddAsync();
        var client = await cluster.ConnectAsync();
        var book = MemoryCluster.BookOf(client).ForTenant("north");
        Outcome? last = null;
        for (var i = 1; i <= 9; i++)
            last = await book.SendAsync(new Attach(i), CommandId.From("attach", $"{i}"));
        await client.Services.GetRequiredService<IProjections>().WaitForAsync("links", Assert.IsType<Outcome.Accepted>(last).Position);

        var page = await book.ReadModel<Depth>().Query().NumberedPageAsync(3, 4);

        Assert.Equal((9L, new Depth(9)), (page.TotalCount, Assert.Single(page.Items).Value));
        Assert.Equal(7, await book.QueryAsync<int>(new Grandparent(9)));
    }

    private sealed record Attach(int LinkId);

    private sealed record Grandparent(int LinkId);

    private sealed record Depth(int Links);

    [EventType("links.attached")]
    private sealed record Attached(int Parent);

    private sealed class Link
    {
        public int Id { get; private set; }

        public int Parent { get; private set; }

        public void Apply(Attached e) => Parent = e.Parent;
    }

    [Projection("links")]
    private sealed class Links : ILookupProjection<Depth>
    {
        public static Attached Handle(Attach c, Link? link, IAggregates<Link> links) => new(links.Find(c.LinkId - 1)?.Id ?? 0);

        public static int Read(Grandparent query, Link link, IAggregates<Link> links) => links.Get(link.Parent).Parent;

        public IEnumerable<string> KeysOf(ProjectedEvent projected, IDocuments<Depth> documents) => [projected.Recorded.Stream.Key];

        public Depth? Apply(string key, Depth? document, ProjectedEvent projected, IDocuments<Depth> documents) =>
            new(documents.Find($"{((Attached)projected.Body).Parent}")?.Links + 1 ?? 1);
    }
}
