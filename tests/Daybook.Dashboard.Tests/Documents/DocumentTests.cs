using System.Net;
using System.Text.Json;
using Daybook.Cli.Tests;
using Daybook.Dashboard.Tests.Leaks;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Documents;

/// <summary>An operator looks up a document with the tool and on the page, and sees no more than in events.</summary>
[Integration]
public sealed class DocumentTests(SharedBrowser shared) : IClassFixture<SharedBrowser>
{
    private const string OddKey = "a/b %2F+&key=#?'ü\"/ ";

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("memory")]
    [InlineData("SQLite")]
    [InlineData("PostgreSQL")]
    public async Task Tool_shows_documents_and_states_of_each_tenant(string sink)
    {
        await using var server = sink == "PostgreSQL" ? await PostgresServer.StartAsync() : null;
        await using var shop = await RunningShop.StartAsync(configure: book =>
        {
            book.AddReadModel<Stock>();
            if (server is not null)
                book.UsePostgresProjections(server.ConnectionString);
        }, store: sink == "memory" ? book => book.UseMemory() : null);
        await FillAsync(shop);

        Assert.Equal(5, await PiecesAsync("levels", "stock/ink"));
        Assert.Equal(5, await PiecesAsync("stock", "ink"));
        Assert.Equal(7, await PiecesAsync("levels", "stock/ink", "--tenant", "north"));
        Assert.Equal(7, await PiecesAsync("stock", "ink", "--tenant", "north"));
        Assert.Equal(7, await PiecesAsync("stock", "--", "@tenant:north/ink"));
        Assert.Equal(9, await PiecesAsync("stock", OddKey));
        await ExpectAsync(shop, 1, "no document with the key", "stock", OddKey, "--tenant", "north");
        await ExpectAsync(shop, 1, "no document with the key", "stock", "--tenant", "south", "--", "@tenant:north/ink");

        async Task<int> PiecesAsync(params string[] words) =>
            JsonElement.Parse(await ExpectAsync(shop, 0, "", words)).GetProperty("Pieces").GetInt32();
    }

    [Fact]
    public async Task Tool_says_why_it_shows_no_document()
    {
        await using var shop = await RunningShop.StartAsync(
            configure: book => book.AddHandlers(typeof(Crate)).AddReadModel<Crate>().AddEventsTable().AddTimers());
        var id = Guid.Parse("0b9f3a52-7c1e-4f0a-9d55-3f6d1b1f7a10");
        await shop.SendAsync(new Pack(id));
        await shop.Book.WaitUntilSettledAsync();
        var table = shop.Services.GetRequiredService<IProjections>().Registered.Select(each => each.Name)
            .Single(name => name.Contains("events", StringComparison.Ordinal));

        await ExpectAsync(shop, 0, "9007199254740993", "crate", $"{id}");
        await ExpectAsync(shop, 1, "exact text after 'crate/'", "crate", $"{id:N}");
        await ExpectAsync(shop, 1, "KeysOf returns", "levels", "ink");
        await ExpectAsync(shop, 2, "no read model 'level'. Those with documents are: 'crate', 'levels'.", "level", "ink");
        await ExpectAsync(shop, 2, "no read model", "reaction:refill", "ink");
        await ExpectAsync(shop, 2, "no read model", "daybook_timers", "ink");
        await ExpectAsync(shop, 2, "writes its own tables", table, "ink");
        foreach (var key in (string[])["", "a\0b", new('k', ProjectionId.MaxKeyLength + 1)])
            await ExpectAsync(shop, 2, "No document can have this key", "levels", key);
        var (code, output) = await InProcessTool.ToolAsync("documents", "show", "levels", "ink", "--book", shop.Folder);
        Assert.True(code == 2 && output.Contains("Specify a running node", StringComparison.Ordinal), output);
        Assert.Equal(HttpStatusCode.BadRequest, (await shop.Client.GetAsync("api/document?projection=levels")).StatusCode);
    }

    [Fact]
    public async Task Build_that_has_never_caught_up_is_not_read()
    {
        await using var first = await RunningShop.StartAsync();
        await FillAsync(first);
        await first.CloseAsync();
        Assert.Equal(0, (await InProcessTool.ToolAsync("projections", "pause", "stock", "--book", first.Folder)).Code);

        await using var shop = await RunningShop.StartAsync(
            configure: book => book.AddReadModel<Stock>(), store: book => book.UseEmbedded(first.Folder));

        await ExpectAsync(shop, 2, "cannot be read yet", "stock", "ink");
        await shop.Book.Admin.ResumeConsumerAsync("stock");
        await shop.Book.WaitUntilSettledAsync();
        await ExpectAsync(shop, 0, "\"Pieces\": 5", "stock", "ink");
    }

    [Fact]
    public async Task Projection_that_may_get_personal_data_is_withheld_whatever_the_key()
    {
        await using var shop = await RunningShop.StartAsync(configure: book => book.AddHandlers(typeof(MarkedHandlers))
            .AddEvent<Touched>().AddEvent<Copied>().AddReadModel<Stock>()
            .AddProjection<Names, Name>().AddProjection<Orders, OrderCount>().AddProjection<Narrowed, Remark>());
        await shop.SendAsync(new OpenPatron("ann", new Method("cash", "1", "none"), null, null, "Ann Smith"));
        await FillAsync(shop);

        Assert.Equal("Ann Smith", (await shop.Services.GetRequiredService<IReadModel<Name>>().GetAsync("patron/ann"))!.Text);
        var withheld = await ExpectAsync(shop, 2, "events with personal data, such as 'marked.named'", "names", "patron/ann");
        Assert.Equal(withheld, await ExpectAsync(shop, 2, "", "names", "patron/nobody"));
        await ExpectAsync(shop, 2, "Remove ServePreviousVersion", "narrowed", "patron/ann");
        await ExpectAsync(shop, 2, "list its Types", "levels", "stock/ink");
        await ExpectAsync(shop, 0, "\"Count\": 1", "orders", "stock/ink\tall");
        await ExpectAsync(shop, 0, "\"Pieces\": 5", "stock", "ink");
    }

    [Fact]
    public async Task Documents_need_the_policy_of_events_and_stay_in_the_tenant_of_the_request()
    {
        await using var shop = await RunningShop.StartAsync(Users.Add, app =>
        {
            app.MapDaybookDashboard().RequireAuthorization(Users.Operators);
            Users.MapInTenant(app, "/north", "north");
        });
        await FillAsync(shop);
        const string Ink = "api/document?projection=levels&key=stock/ink";

        await ExpectAsync(shop, 2, "requires authentication", "levels", "stock/ink");
        await ExpectAsync(shop, 2, "does not allow this", "levels", "stock/ink", "--token", "bob");
        await ExpectAsync(shop, 0, "\"Pieces\": 5", "levels", "stock/ink", "--token", "ada");
        Assert.Contains("7", $"{(await shop.GetAsync($"/north/{Ink}")).GetProperty("document")}", StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.BadRequest, (await shop.Client.GetAsync($"/north/{Ink}&tenant=south")).StatusCode);
        var other = await shop.GetAsync("/north/api/document?projection=levels&key=@tenant:south/stock/ink");
        Assert.Equal(JsonValueKind.Null, other.GetProperty("document").ValueKind);
    }

    [Fact]
    public async Task Deleted_tenants_document_is_hidden_although_its_projection_is_behind()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        await FillAsync(shop);
        await shop.Book.Admin.PauseConsumerAsync("levels");

        await shop.ActAsync("delete-tenant", """{"tenant":"north"}""");

        await Wait.UntilAsync(() => IBookHost.Of(shop.Book)!.Local!.Client.Models.Tenants.IsDeleted("north"), "its events are hidden");
        Assert.NotNull(await shop.Services.GetRequiredService<IReadModel<Level>>().AllowStale().GetAsync("@tenant:north/stock/ink"));
        await ExpectAsync(shop, 1, "no document with the key", "levels", "stock/ink", "--tenant", "north");
        await ExpectAsync(shop, 1, "no document with the key", "levels", "--", "@tenant:north/stock/ink");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Page_shows_a_document_by_any_key_and_for_the_chosen_tenant()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(
            configure: book => book.AddReadModel<Stock>().AddProjection<Orders, OrderCount>());
        await FillAsync(shop);
        var page = await browser.OpenAsync(shop.Address);
        await page.GetByRole(AriaRole.Link, new() { Name = "Documents" }).ClickAsync();
        await Expect(page.Locator("datalist option")).ToHaveCountAsync(3);

        await ShowAsync("stock", OddKey, "\"Pieces\": 9");
        await page.ReloadAsync();
        await Expect(page.Locator("pre")).ToContainTextAsync("\"Pieces\": 9");
        await ShowAsync("stock", OddKey.Trim(), "stock has no document with this key.");
        await ShowAsync("orders", @"stock/ink\u0009all", "\"Count\": 1");
        await Expect(page.GetByLabel("Key")).ToHaveValueAsync(@"stock/ink\u0009all");
        await ShowAsync("levels", "stock/ink", "\"Pieces\": 5");
        await page.Locator("#tenant").FillAsync("north");
        await page.Locator("#tenant").PressAsync("Enter");
        await Expect(page.Locator("pre")).ToContainTextAsync("\"Pieces\": 7");
        Assert.Empty(browser.Complaints);
        await ShowAsync("level", "stock/ink", "The book has no read model 'level'.");

        async Task ShowAsync(string projection, string key, string expected)
        {
            await page.GetByLabel("Projection").FillAsync(projection);
            await page.GetByLabel("Key").FillAsync(key);
            await page.GetByRole(AriaRole.Button, new() { Name = "Show" }).ClickAsync();
            await Expect(page.Locator("main")).ToContainTextAsync(expected);
        }
    }

    private static async Task FillAsync(RunningShop shop)
    {
        await shop.SendAsync(new Order("ink", 5));
        await shop.SendAsync(new Order(OddKey, 9));
        await shop.Book.ForTenant("north").SendAsync(new Order("ink", 7), new CommandId(Guid.NewGuid()));
        await shop.Book.ForTenant("south").SendAsync(new Order("ink", 8), new CommandId(Guid.NewGuid()));
        await shop.Book.WaitUntilSettledAsync();
    }

    private static async Task<string> ExpectAsync(RunningShop shop, int expectedCode, string expectedText, params string[] words)
    {
        var (code, output) = await InProcessTool.ToolAsync(["documents", "show", "--book", $"{shop.Address}", .. words]);
        Assert.True(code == expectedCode && output.Contains(expectedText, StringComparison.Ordinal), $"{code}: {output}");
        return output;
    }

    public sealed record Pack(Guid Crate);

    [EventType("shop.packed.v1")]
    public sealed record Packed(long Serial);

    public sealed record Crate(long Serial)
    {
        public static Crate Create(Packed e) => new(e.Serial);

        public static Decision Handle(Pack c, Crate? crate) => Decision.Emit(new Packed(9_007_199_254_740_993));
    }

    public sealed record Name(string? Text);

    public sealed record OrderCount(int Count);

    [Projection("names", Types = ["marked.named"])]
    public sealed class Names : IDocumentProjection<Name>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Named ? [projected.Recorded.Stream.Value] : [];

        public Name Apply(string key, Name? document, ProjectedEvent projected) => new(((Named)projected.Body).Name);
    }

    public sealed record Remark(string Text);

    [Projection("narrowed", Version = 2, Types = ["shop.ordered.v1"], ServePreviousVersion = true)]
    public sealed class Narrowed : IDocumentProjection<Remark>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Remark? Apply(string key, Remark? document, ProjectedEvent projected) => document;
    }

    [Projection("orders", Types = ["shop.ordered.v1"])]
    public sealed class Orders : IDocumentProjection<OrderCount>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
            projected.Body is Ordered ? [$"{projected.Recorded.Stream}\tall"] : [];

        public OrderCount Apply(string key, OrderCount? document, ProjectedEvent projected) => new((document?.Count ?? 0) + 1);
    }
}
