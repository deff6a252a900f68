namespace Daybook.Repository.Tests.Releases;

/// <summary>Where a page of 0.1.0 does not run as printed, even on 0.1.0. Later releases have their own table for that.</summary>
internal static class FirstManual
{
    private const string EmptyCopy = """await (await new DaybookBuilder().UseEmbedded("copy-of-production").OpenAsync()).DisposeAsync();""";
    private const string Stateless = "$0, ChangesState = false";
    private const string NewBuilder = "builder = WebApplication.CreateBuilder(args);";
    private const string AppendPayment = """
        var first = new EventData("shop.paid.v1", System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(new { order = "17", amount = 30 }));
        await book.Streams.AppendAsync(new StreamId("order/17"), ExpectedVersion.Any, new[] { first }, CommandId.From("shop", "17"),
            CommandOptions.None.With("user", "ann"));
        """;

    /// <summary>An entry names the blocks that contain its text.</summary>
    private static readonly (string Page, string Text, string Reason)[] s_notRun =
    [
        ("docs/analyzers.md", "", "shows wrong code"),
        ("docs/backup.md", "root: \"/larger\"", "is an alternative to the block before, which closes the book"),
        ("docs/tutorial.md", "SseParser", "needs the running application"),
    ];

    /// <summary>Supplies what a page assumes, and ends its endless loops. <c>$0</c> stands for the text.</summary>
    private static readonly (string Page, string Text, string Instead)[] s_changed =
    [
        ("docs/backup.md", "Backup made", $"{AppendPayment} var afterPayment = DateTimeOffset.UtcNow; $0"),
        ("docs/backup.md", "new DateTimeOffset(2026, 12, 22, 12, 0, 0, TimeSpan.Zero)", "afterPayment"),
        ("docs/backup.md", "book.Repartition", "restored.Repartition"),
        ("docs/dashboard.md", "var protectedApp", "services.AddDaybook(book => book.UseMemory()); $0"),
        ("docs/hosting.md", "var app =", """
            builder.Services.AddAuthorization();
            builder.AddDaybook(book => book.UseMemory().AddHandlersFrom<Transfer>());
            $0
            """),
        ("docs/hosting.md", "builder.AddDaybook(book => book.UseEmbedded(\"data/accounts\")", $"{NewBuilder} $0"),
        ("docs/hosting.md", "public sealed record Account(decimal Balance);", """
            [EventType("moved.v1")] public sealed record Moved(decimal Amount);
            public sealed record Account(decimal Balance) { public static Account Create(Moved e) => new(e.Amount); }
            public static class Handlers { public static Decision Handle(Transfer c, Account from, Account to) => Decision.Nothing; }
            """),
        ("docs/plugins.md", "var builder", """Directory.CreateDirectory("plugins"); $0"""),
        ("docs/plugins.md", "new DaybookBuilder()", """
            File.WriteAllText("public.pem", System.Security.Cryptography.ECDsa.Create(
                System.Security.Cryptography.ECCurve.NamedCurves.nistP256).ExportSubjectPublicKeyInfoPem());
            $0
            """),
        ("docs/programming-model.md", "foreach (var failure", $"{EmptyCopy} $0"),
        ("docs/programming-model.md", "builder.AddDaybook(", "builder.Services.AddSingleton(new System.Net.Http.HttpClient()); $0"),
        ("docs/programming-model.md", "\"bank.deposited.v2\"", Stateless),
        ("docs/reactions.md", "\"shop.ordered.v1\"", Stateless),
        ("docs/reactions.md", "\"shop.received.v1\"", Stateless),
        ("docs/reading.md", "new DaybookBuilder()", "$0.UseMemory()"),
        ("docs/reading.md", "\"receipts\", payments))\n{", "\"retries\", payments).Take(1))\n{"),
        ("docs/reading.md", "await foreach (var e in book.Streams.ReadAllAsync())", $"{AppendPayment} $0"),
        ("docs/reading.md", "(\"receipts\", payments)", "$0.Take(1)"),
        ("docs/reading.md", "BookPosition.Parse(stored), payments)", "$0.Take(1)"),
        ("docs/tags.md", "public sealed record Member(", """
            public sealed record Leave(string Member);
            public static class MemberHandlers { public static Decision Handle(Leave c, Member member) => Decision.Emit(new Left()); }
            $0
            """),
        ("docs/tenants.md", "public sealed class OwnTenantOnly", """
            [EventType("shop.placed.v1")] public sealed record Placed;
            public sealed record Order { public static Order Create(Placed e) => new(); }
            public static class Handlers { public static Decision Handle(Place c, Order? order) => Decision.Emit(new Placed()); }
            $0
            """),
        ("docs/tenants.md", "foreach (var tenant", $"{NewBuilder} $0"),
        ("docs/upgrading.md", "var failures", $"{EmptyCopy} $0"),
        ("docs/zookeeper-recipes.md", "while (lease", "if (lease"),
        ("src/Daybook.Plugins/README.md", "await plugins.LoadAsync", """
            File.WriteAllText("plugins/stock/plugin.json", File.ReadAllText("plugins/stock/plugin.json").Replace("1.4.0", "1.5.0"));
            $0
            """),
        ("src/Daybook.ZooKeeper/README.md", "while (lease", "if (lease"),
    ];

    internal static IEnumerable<string> BlocksToRun(string page, IEnumerable<string> blocks) =>
        from block in blocks
        where !s_notRun.Any(entry => entry.Page == page && block.Contains(entry.Text, StringComparison.Ordinal))
        select s_changed.Where(entry => entry.Page == page).Aggregate(block, (code, entry) =>
            code.Replace(entry.Text, entry.Instead.Replace("$0", entry.Text, StringComparison.Ordinal), StringComparison.Ordinal));
}
