using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests.Examples;

/// <summary>Where a page does not run as printed. An entry names a block by its number, from 1, and by a text in it.</summary>
internal static class ExamplePages
{
    private const int All = 0;
    private const string NewBuilder = "builder = WebApplication.CreateBuilder(args);";
    private const string AppendPayment = """
        var first = new EventData("shop.paid.v1", System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(new { order = "17", amount = 30 }));
        await book.Streams.AppendAsync(new StreamId("order/17"), ExpectedVersion.Any, new[] { first }, CommandId.From("shop", "17"));
        """;

    private static readonly (string Page, int Block, string Text, string Reason)[] s_notRun =
    [
        ("docs/analyzers.md", All, "// wrong", "shows wrong code; PageExampleTests checks what the analyzers report for each block"),
        ("docs/start/tutorial.md", 4, "localhost:5000", "needs the running application; TutorialTests runs both"),
    ];

    /// <summary>Supplies what a page assumes, and ends its endless loops. <c>$0</c> stands for the text.</summary>
    private static readonly (string Page, int Block, string Text, string Instead)[] s_changed =
    [
        ("docs/operate/backup.md", 1, "Backup made", $"{AppendPayment} var afterPayment = DateTimeOffset.UtcNow; $0"),
        ("docs/operate/backup.md", 3, "new DateTimeOffset(2026, 12, 22, 12, 0, 0, TimeSpan.Zero)", "afterPayment"),
        ("docs/operate/backup.md", 6, "book.Admin.Repartition", "restored.Admin.Repartition"), // the promotion has closed the first book
        ("docs/build/hosting.md", 1, "await host.StopAsync();", $"$0\n{TypesOfTheReadme()}"),
        ("docs/build/hosting.md", 2, "var app", "builder.Services.AddScoped<PriceList>(); $0"),
        ("docs/build/hosting.md", 3, "var settings", $"{NewBuilder} $0"),
        ("docs/build/hosting.md", 5, "builder.AddDaybook", $"{NewBuilder} $0"),
        ("docs/build/messaging.md", 4, """default/shop-events"));""", """
            $0
            await using var book = await builder.OpenAsync();
            var ordered = new EventData("shop.ordered.v1", JsonSerializer.SerializeToUtf8Bytes(new { customer = "ann", total = 12 }));
            var sent = await book.Streams.AppendAsync(new("order/1"), ExpectedVersion.Any, new[] { ordered }, CommandId.From("shop", "1"));
            await book.Projections.WaitForAsync("reaction:invoices", ((Outcome.Accepted)sent).Position);
            await book.Projections.WaitForAsync("reaction:shipments", ((Outcome.Accepted)sent).Position);
            """),
        ("docs/build/plugins.md", 2, "var builder", """Directory.CreateDirectory("plugins"); $0"""),
        ("docs/build/plugins.md", 3, "new DaybookBuilder()", """
            File.WriteAllText("public.pem", System.Security.Cryptography.ECDsa.Create(
                System.Security.Cryptography.ECCurve.NamedCurves.nistP256).ExportSubjectPublicKeyInfoPem());
            $0
            """),
        ("docs/build/reading.md", 1, "await foreach", $"{AppendPayment} $0"),
        ("docs/build/reading.md", 5, "payments)", "$0.Take(1)"),
        ("docs/build/reading.md", 6, "payments)", "$0.Take(1)"),
        ("docs/build/reading.md", 8, "in transactions", "$0.Take(1)"),
        ("docs/reference/model.md", 5, "// new Open", """
            Task<Outcome> Send<T>(T command, CommandId? used = null) where T : notnull =>
                book.SendAsync(command, used ?? new(Guid.NewGuid())).AsTask();
            async Task<ErrorCode> Fails(Task send) => (await Xunit.Assert.ThrowsAnyAsync<DaybookException>(() => send)).Code;
            Xunit.Assert.Equal(ErrorCode.CommandIdReused, await Fails(Send(new Open("18"), id)));
            Xunit.Assert.Equal(ErrorCode.HandlerFailed, await Fails(Send(new Open("17"))));
            await Send(new Open("19"));
            await Send(new Add("17", ["ink", "pen"]));
            await Send(new Gift(["17", "19"], "card"));
            Xunit.Assert.Equal(3, (await book.ReadAsync<Cart>("17")).State?.Items);
            $0
            """),
        ("docs/reference/reading.md", 2, "static async Task Delivered", """
            await using var book = await new DaybookBuilder().UseMemory().OpenAsync();
            var later = await FromNowOnAsync(book.Streams);
            var sent = await book.Streams.AppendAsync(new("a/1"), ExpectedVersion.Any, new EventData[] { new("a", "{}"u8.ToArray()) },
                CommandId.From("a", "1"));
            await later.FirstAsync();
            await DeliveredAsync(book.Streams, (Outcome.Accepted)sent);
            $0
            """),
        ("docs/reference/sinks.md", 1, "[Projection(", $"""
            await using var book = await new DaybookBuilder().UseMemory().UsePostgresProjections("Host=db").AddRawProjection<Visits>()
                .AddEvent<Paid>().OpenAsync();
            {AppendPayment}
            await Daybook.Testing.SettlingExtensions.WaitUntilSettledAsync(book);
            [EventType("shop.paid.v1", ChangesState = false)] public sealed record Paid;
            $0
            """),
        ("docs/reference/sinks.md", 1, "using Npgsql;", "$0 using Daybook; using Daybook.Postgres;"),
        ("docs/reference/tiers.md", 1, "static async Task Copy", """
            Directory.CreateDirectory("old");
            Directory.CreateDirectory("new");
            await Under.Folder("old").PutAsync("a/b", new byte[] { 1, 2 });
            await CopyAsync(Under.Folder("old"), Under.Folder("new"));
            Xunit.Assert.Equal(2, await Under.Folder("new").ReadAsync("a/b", 0, new byte[9]));
            $0
            """),
        ("docs/runbooks/changing-an-event.md", 2, "var failures",
            """await (await new DaybookBuilder().UseEmbedded("copy-of-production").OpenAsync()).DisposeAsync(); $0"""),
        ("docs/operate/tiers.md", 3, "key)));", """$0 await encrypted.PutAsync("secret", new byte[] { 1 });"""),
        ("docs/internals/zookeeper-recipes.md", 1, "while (lease", "if (lease"),
        ("src/Daybook.Plugins/README.md", 1, "await book.SendAsync", "var added = $0"),
        ("src/Daybook.Plugins/README.md", 1, "await plugins.LoadAsync", """
            Xunit.Assert.IsType<Outcome.Accepted>(added);
            File.WriteAllText("plugins/stock/plugin.json", File.ReadAllText("plugins/stock/plugin.json").Replace("1.4.0", "1.5.0"));
            var loaded = $0
            """),
        ("src/Daybook.Plugins/README.md", 1, "await plugins.RollBackAsync", "var restored = $0"),
        ("src/Daybook.Plugins/README.md", 1, "// the version before", """
            Xunit.Assert.Equal("1.5.0 1.4.0", $"{loaded.Version} {restored.Version}"); $0
            """),
        ("src/Daybook.ZooKeeper/README.md", 1, "while (lease", "if (lease"),
    ];

    internal static IEnumerable<string> Stale =>
        from entry in s_notRun.Concat(s_changed)
        where !PageCode.Blocks(entry.Page).Where((_, index) => Names(entry.Block, index))
            .Any(block => block.Contains(entry.Text, StringComparison.Ordinal))
        select $"{entry.Page}, block {entry.Block}: {entry.Text}";

    internal static IEnumerable<string> BlocksToRun(string page) =>
        from block in PageCode.Blocks(page).Index()
        where !s_notRun.Any(entry => entry.Page == page && Names(entry.Block, block.Index))
        let asserted = AssertOutput(block.Item)
        select s_changed.Where(entry => entry.Page == page && Names(entry.Block, block.Index)).Aggregate(asserted, (code, entry) =>
            code.Replace(entry.Text, entry.Instead.Replace("$0", entry.Text, StringComparison.Ordinal), StringComparison.Ordinal));

    /// <summary>Turns each <c>Console.WriteLine(value); // prints TEXT</c> into an assertion.</summary>
    internal static string AssertOutput(string block) => Regex.Replace(block, @"Console\.WriteLine\((.+)\); +// prints ([^\r\n]+)",
        """Xunit.Assert.Equal("$2", Convert.ToString((object?)($1), System.Globalization.CultureInfo.InvariantCulture));""");

    private static bool Names(int block, int index) => block == All || block == index + 1;

    private static string TypesOfTheReadme()
    {
        var program = PageCode.Blocks("README.md").First();
        return program[program.IndexOf("[EventType", StringComparison.Ordinal)..];
    }
}
