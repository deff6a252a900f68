using System.Text.Json;
using Daybook.Embedded;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Testing;
using Daybook.Testing.Scenarios;
using static Daybook.Postgres.Tests.Documents.Folders;

namespace Daybook.Postgres.Tests.Documents;

#pragma warning disable DAYBOOK900 // two tests take the place of a sink

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class DocumentLookupTests(SharedPostgres postgres) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private string? _database;

    public void Dispose() => _folder.Dispose();

    [SkippableTheory(typeof(MissingToolException)), InlineData("memory"), InlineData("sqlite"), InlineData("postgres")]
    public async Task Lookups_see_all_earlier_events_of_their_tenant_live_and_in_a_rebuild(string sink)
    {
        string live;
        await using (var book = await OpenAsync<Folders>(sink))
        {
            await SendAsync(book, new("root", "a"));
            await SendAsync(book.ForTenant("north"), new("root", "n"));
            await SendAsync(book.ForTenant("north"), new("f0", "", "root"));
            await Task.WhenAll(Enumerable.Range(0, 100).Select(i => SendAsync(book, new($"f{i}", new('x', 50_000), "root"))));
            await SendAsync(book, new("root", "b"));
            await Task.WhenAll(Enumerable.Range(0, 20).Select(i => SendAsync(book, i == 9 ? new("root", "c") : new($"g{i}", "", "root"))));
            live = await AllAsync(book);

            Assert.Equal(100, await book.ReadModel<Page>().Query().Where(page => page.Path == "a>b>c").CountAsync());
            Assert.Equal(119, (await book.ReadModel<Page>().GetAsync("root"))!.Children.Count);
            Assert.Equal("n", (await book.ForTenant("north").ReadModel<Page>().GetAsync("f0"))!.Path);
        }
        await using var rebuilt = await OpenAsync<Rebuilt>(sink);
        Assert.Equal(live, await AllAsync(rebuilt));
    }

    [Theory]
    [InlineData(100, 12, 1000)]
    [InlineData(100_000, 400, 60)]
    public void Loads_are_batched_and_bounded_by_the_size_of_documents(int bytes, int mostLoads, int mostHeld)
    {
        var fold = Planned(Enumerable.Range(0, 300)
            .SelectMany(i => new Entitle[] { new($"p{i}", "a"), new($"c{i}", "", $"p{i}"), new($"p{i}", "b") }));
        var (stored, loads) = (new Dictionary<string, Page?>(), 0);
        foreach (var (slots, isWrite) in fold.Steps(() => bytes))
        {
            loads += isWrite ? 0 : 1;
            Assert.InRange(fold.Slots.Count, 1, mostHeld);
            foreach (var slot in slots)
                slot.Load(isWrite ? stored[slot.Key] = slot.Document : stored.GetValueOrDefault(slot.Key));
        }

        Assert.InRange(loads, 1, mostLoads);
        Assert.Equal(300, stored.Values.Count(page => page!.Path == "a>b"));
    }

    [Fact]
    public void Failure_with_all_documents_loaded_names_its_event()
    {
        var fold = Planned([new("root", "a"), new("child", "", "root"), new("orphan", "", "nobody")]);
        Assert.Equal("orphan", Assert.Throws<PoisonEventException>(() => fold.Steps(() => 0).ToList()).Recorded.Stream.Key);
    }

    [Fact]
    public async Task Scenario_serves_lookups() => await ProjectionScenario.For(new Folders())
        .Given("folder/root", new Titled("a", null)).Given("folder/child", new Titled("c", "root"))
        .Given("folder/root", new Titled("b", null)).Then("child", new("c", "a>b", [])).And("root", new("b", "", ["child"]));

    private static DocumentFold<Page> Planned(IEnumerable<Entitle> commands)
    {
        var fold = new DocumentFold<Page>(ProjectionId.Of(typeof(Folders)), new Folders(), new(DocumentJson.Own(DocumentJson.Default)));
        var metadata = new EventMetadata { CommandId = default, Time = default };
        fold.Plan(new(default, default, default, default, [.. commands.Select(c => new ProjectedEvent(
            Handle(c, null), new(StreamId.For("folder", c.Folder), default, default, "", default, metadata)))]), default);
        return fold;
    }

    private static async Task SendAsync(IDaybook book, Entitle command) => await book.SendAsync(command, new CommandId(Guid.NewGuid()));

    private static async Task<string> AllAsync(Book book)
    {
        await book.WaitUntilSettledAsync();
        return JsonSerializer.Serialize(await book.ReadModel<Page>().QueryAsync().ToListAsync());
    }

    private async Task<Book> OpenAsync<TProjection>(string sink) where TProjection : Folders
    {
        var builder = new DaybookBuilder().UseEmbedded(_folder["book"]).AddHandlers(typeof(Folders)).AddProjection<TProjection, Page>();
        return await (sink switch
        {
            "memory" => builder.UseProjectionSink(_ => new(new MemoryProjections())),
            "sqlite" => builder.UseSqliteProjections(_folder["folders.db"]),
            _ => builder.UsePostgresProjections(_database ??= await postgres.DatabaseAsync()),
        }).OpenAsync();
    }
}
