using System.Text.Json;
using System.Text.RegularExpressions;
using Daybook.Embedded;
using Daybook.Embedded.Subjects;
using Daybook.Postgres;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing;
using Microsoft.Extensions.DependencyInjection;
using static Daybook.Cli.Tests.Importing.Club;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

/// <summary>A tenant continues in another book, however its lines were selected.</summary>
[Slow]
public sealed partial class TenantMoveTests(ExportedClubs clubs) : IClassFixture<ExportedClubs>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string[] Files => ["--to", _folder["file"], "--keys", _folder["keys"]];

    private string[] Import => ["import", "jsonl", "--from", _folder["file"], "--keys", _folder["keys"], "--book"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("spread", 4, "spread")]
    [InlineData("spread", 1, "tenant")]
    [InlineData("tenant", 7, "spread")]
    [InlineData("regrouped", 3, "tenant")]
    public async Task Tenant_moves_into_a_new_book_of_any_layout(string source, int partitions, string rule)
    {
        await ExpectAsync(0, "3 data subjects", ["export", "--book", clubs[source], "--tenant", "north", .. Files]);
        Assert.DoesNotContain("south", File.ReadAllText(_folder["file"]), StringComparison.Ordinal);
        Assert.Equal(["member/@tenant:north/ann", "member/@tenant:north/bob", "member/@tenant:north/cy"],
            (await new SqliteSubjectKeyStore(_folder["keys"]).ListAsync("")).Select(key => key.Subject));

        await ExpectAsync(0, "already had 0.", [.. Import, _folder["book"], $"--partitions={partitions}", $"--placement={rule}"]);

        var once = await ToolAsync("export", "--book", _folder["book"]);
        await ExpectAsync(0, "Imported 0;", [.. Import, _folder["book"]]);
        Assert.Equal(once, await ToolAsync("export", "--book", _folder["book"]));
        await using var book = await At("book", partitions, rule).OpenAsync(time: new Tomorrow());
        await ExpectNorthAsync(book);
        Assert.Null((await book.ForTenant("south").ReadAsync<Member>("ann")).State);
        Assert.Null((await book.ReadAsync<Member>("ann")).State);
    }

    [Theory]
    [InlineData("\"tenant\":\"north\"", 8, true)]
    [InlineData("@tenant:north/", 2, true)]
    [InlineData("^(?!.*south)", 4, true)]
    [InlineData("", 5, true)]
    [InlineData("", 5, false)]
    public async Task Lines_of_a_whole_export_keep_their_timers(string picked, int partitions, bool linesHaveStates)
    {
        await ExpectAsync(0, "Wrote", ["export", "--book", clubs["spread"], "--copies", .. Files]);
        File.WriteAllLines(_folder["file"], File.ReadAllLines(_folder["file"]).Where(line => Regex.IsMatch(line, picked))
            .Select(line => linesHaveStates ? line : StatedTimer().Replace(line, "")));

        await ExpectAsync(0, "already had 0.", [.. Import, _folder["book"], $"--partitions={partitions}"]);

        await using var book = await At("book", partitions).OpenAsync(time: new Tomorrow());
        await ExpectNorthAsync(book);
    }

    [Fact]
    public async Task Export_of_one_category_keeps_its_timers()
    {
        await ExpectAsync(0, "Wrote", ["export", "--book", clubs["spread"], "--stream", "member/@tenant:north/", "--copies", .. Files]);
        await ExpectAsync(0, "already had 0.", [.. Import, _folder["book"], "--allow-partial"]); // the claims are another category

        await using var book = await At("book", 4).OpenAsync(time: new Tomorrow());
        await ExpectNorthAsync(book, withErasure: false);
    }

    [Fact]
    public async Task Timer_that_fired_after_the_end_of_the_export_fires_again()
    {
        string[] export = ["export", "--book", clubs["tenant"], "--tenant", "north", .. Files];
        await ExpectAsync(0, "Wrote", export);
        var set = JsonElement.Parse(File.ReadLines(_folder["file"]).First(line => line.Contains("\"fired\"", StringComparison.Ordinal)));
        await ExpectAsync(0, "Wrote", [.. export, "--before", $"{set.GetProperty("time").GetDateTimeOffset().AddTicks(1):O}"]);
        await ExpectAsync(0, "already had 0.", [.. Import, _folder["book"]]);

        await using var book = await At("book", 4, "tenant").OpenAsync(time: new Tomorrow());
        await Wait.UntilAsync(
            async () => (await book.ForTenant("north").ReadAsync<Member>("ann")).State!.History == " ann+bob cy+ann fired0",
            "the timer fired");
    }

    [Fact]
    public async Task Book_in_use_keeps_its_own_tenant_and_does_not_react_to_the_history()
    {
        var sent = new Mailbox();
        var services = new ServiceCollection().AddSingleton(sent).BuildServiceProvider();
        await using (var used = await At("book", 1).AddReaction<Welcome>().OpenAsync(services))
        {
            await FillAsync(used, "west");
            await used.Admin.BackfillUniqueValuesAsync();
        }
        await ExpectAsync(0, "Wrote", ["export", "--book", clubs["tenant"], "--tenant", "north", .. Files]);

        await ExpectAsync(2, "The book exists with the placement rule 'spread'", [.. Import, _folder["book"], "--placement", "tenant"]);
        await ExpectAsync(0, "already had 0.", [.. Import, _folder["book"], "--placement", "spread"]);

        await using var book = await At("book", 1).AddReaction<Welcome>().OpenAsync(services, time: new Tomorrow());
        await Wait.UntilAsync(async () => await book.ForTenant("north").Streams.StreamsAsync("member.email").CountAsync() == 3 + 2,
            "the start has claimed two values under the book's own key");
        await ExpectNorthAsync(book);
        await ExpectRungAsync(book.ForTenant("west"));
        await book.WaitUntilSettledAsync(Wait.Limit);
        Assert.Contains("north cy@example.org", sent);
        Assert.Single(sent, mail => mail.StartsWith("north", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Whole_export_goes_into_a_book_in_use_with_timers_of_its_own()
    {
        await using (var used = await At("book", 4).OpenAsync())
            await FillAsync(used, "west");
        await ExpectAsync(0, "Wrote", ["export", "--book", clubs["spread"], "--copies", .. Files]);

        await ExpectAsync(0, "will handle all imported events as new ones", [.. Import, _folder["book"]]);

        await using var book = await At("book", 4).OpenAsync(time: new Tomorrow());
        await ExpectNorthAsync(book);
        await ExpectRungAsync(book.ForTenant("west"));
    }

    [SkippableFact(typeof(MissingToolException)), Integration, Soak]
    public async Task Tenant_moves_between_databases_while_its_book_runs()
    {
        await using var server = await PostgresServer.StartAsync(new() { Fsync = true });
        await using var source = await Register(new DaybookBuilder().UsePostgres(server.ConnectionString)).OpenAsync();
        await FillAsync(source, "north");

        await ExpectAsync(0, "Wrote", ["export", "--book", server.ConnectionString, "--tenant", "north", .. Files]);
        await ExpectAsync(0, "already had 0.", [.. Import, $"{server.ConnectionString};Schema=own"]);

        await using var book = await Register(new DaybookBuilder().UsePostgres(server.ConnectionString, o => o with { Schema = "own" }))
            .OpenAsync(time: new Tomorrow());
        await ExpectNorthAsync(book);
    }

    private static async Task ExpectAsync(int expected, string text, string[] words)
    {
        var (code, output) = await ToolAsync(words);
        Assert.True(code == expected && output.Contains(text, StringComparison.Ordinal), $"{string.Join(' ', words)}: {code}: {output}");
    }

    /// <summary>The pending timer is due last, so any other would have fired before it.</summary>
    private static async Task ExpectRungAsync(TenantBook scope)
    {
        await Wait.UntilAsync(
            async () => (await scope.ReadAsync<Member>("ann")).State!.History.Contains("pending30", StringComparison.Ordinal),
            "the pending timer fired");
        Assert.Equal(new Member("ann@example.org", " ann+bob cy+ann pending30"), (await scope.ReadAsync<Member>("ann")).State);
    }

    private static async Task ExpectNorthAsync(Book book, bool withErasure = true)
    {
        var north = book.ForTenant("north");
        await ExpectRungAsync(north);
        Assert.Equal(new Member(null, " cy+ann"), (await north.ReadAsync<Member>("cy")).State);
        Assert.Equal(withErasure ? book.Partitions.Count : 0, await book.Streams.ReadAllAsync()
            .CountAsync(e => e.Recorded is { Type: "daybook.data-subject-forgotten.v1", Metadata.Tenant: "north" }));
        Assert.Empty((await book.Admin.BackfillUniqueValuesAsync()).Conflicts);
        var twice = await north.SendAsync(new Join("dan", "bob@example.org"), new CommandId(Guid.NewGuid()));
        Assert.Equal("email-taken", Assert.IsType<Outcome.Rejected>(twice).Reason);
        await SendAsync(north, new Join("eve", "cy@example.org"));
    }

    private DaybookBuilder At(string name, int partitions, string rule = "spread") => Register(new DaybookBuilder())
        .UseEmbedded(_folder[name]).UsePlacement(PlacementRule.Parse(rule)).Configure(options => options.Partitions = partitions);

    [GeneratedRegex(",\"timer\":\"(pending|ended)\"(?=[,}](\"book|$))")]
    private static partial Regex StatedTimer();
}
