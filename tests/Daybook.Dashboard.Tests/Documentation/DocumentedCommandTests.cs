using System.CommandLine.Parsing;
using Daybook.Cli;
using Daybook.Postgres;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Marten;

namespace Daybook.Dashboard.Tests.Documentation;

/// <summary>Runs each command line of the documentation, on a copy of the files and in the running application that it names.</summary>
[Integration]
public sealed class DocumentedCommandTests(DocumentedCommandTests.Shop shop) : IClassFixture<DocumentedCommandTests.Shop>, IDisposable
{
    private static readonly string[] s_paths = ["--book", "--from", "--to", "--under", "--keys"];

    /// <summary>The lines with one of these words start a cluster, and an application on it.</summary>
    private static readonly string[] s_serverWords = ["zookeeper://", "http", "Host=", "daybook projections", "import marten"];

    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> LinesOnStores => [.. DocumentedLines.All.Where(line => !NeedsRunningShop(line))];

    public static TheoryData<string> LinesOnRunningShop => [.. DocumentedLines.All.Where(NeedsRunningShop)];

    public void Dispose() => _folder.Dispose();

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(LinesOnStores))]
    public Task Command_line_works_on_a_folder_or_database(string line) => RunAsync(line);

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(LinesOnRunningShop)), Soak]
    public Task Command_line_works_on_a_running_application(string line) => RunAsync(line);

    [Fact]
    public void Every_command_is_in_the_page_of_the_tool()
    {
        var page = Checkout.Read("docs", "operate", "tool.md");
        Assert.All(DaybookTool.Create(_ => null, null).Subcommands.Where(command => !command.Hidden),
            command => Assert.Contains($"`{command.Name}`", page, StringComparison.Ordinal));
    }

    private static bool NeedsRunningShop(string line) => s_serverWords.Any(word => line.Contains(word, StringComparison.Ordinal));

    private async Task RunAsync(string line)
    {
        TemporaryFolder.Copy(shop.Folder, _folder.Path);
        var words = CommandLineParser.SplitCommandLine(line).Skip(1).ToArray();
        var database = words[0] == "projections" ? (await shop.RunningAsync()).Postgres : null;
        var here = new List<string>();
        for (var i = 0; i < words.Length; i++)
            here.Add(await FindAsync(words, i));
        if (words[0] == "repartition") // the shop was closed without waiting for its reaction
            here.Add("--allow-repeats");
        if (words is ["projections", "status", ..] or ["reactions", "list", ..]) // an earlier line may have parked the projection
            await Wait.UntilAsync(async () => await RunAsync(here, database, TextWriter.Null, default) != 1, "nothing is stuck");
        var (follows, expected) = (words.Contains("--follow"), words is ["aggregates", "diff", ..] ? 1 : 0);
        using var stop = new CancellationTokenSource();
        using var output = new EndingWriter(follows ? stop : null);
        var code = await RunAsync(here, database, output, stop.Token);
        Assert.True(code == (follows ? 130 : expected), $"{string.Join(' ', here)} ended with {code}: {output}");
    }

    private static Task<int> RunAsync(List<string> words, string? database, TextWriter output, CancellationToken cancellationToken) =>
        DaybookTool.RunAsync(words, name => name == "DAYBOOK_POSTGRES" ? database : null, output, output, null, cancellationToken);

    /// <summary>What a word of the documentation is in this test.</summary>
    private async Task<string> FindAsync(string[] words, int i) => (words[Math.Max(0, i - 1)], words[i]) switch
    {
        ("--from", _) when words is ["import", "marten", ..] => await shop.MartenAsync(),
        var (option, word) when word.StartsWith("postgres://", StringComparison.Ordinal) =>
            await shop.SchemaAsync(withBook: option == "--book" && words[0] != "restore"),
        ("--book", "$BOOK" or "$STAGING") => await shop.SchemaAsync(withBook: true),
        ("--book", "staging") => _folder["data"],
        ("--to", "zookeeper://zk1:2181/grown") => (await shop.RunningAsync()).PlaceOf("grown"),
        ("--to", "zookeeper://zk1:2181") => await shop.EmptyClusterAsync(),
        ("--to", "zookeeper://zk1:2181/larger") => (await shop.RunningAsync()).PlaceOf("larger"),
        (_, "zookeeper://zk1:2181") when words[0] == "repartition" => await (await shop.RunningAsync()).AddBookAsync(),
        (_, "zookeeper://zk1:2181") => (await shop.RunningAsync()).Place,
        (_, "17") => await (await shop.RunningAsync()).LedgerAsync(),
        (_, "10.0.0.7:3181") => await (await shop.RunningAsync()).LoseBookieAsync(),
        ("balances", "2@57") => await (await shop.RunningAsync()).ParkAsync(),
        ("balances", "2") => (await (await shop.RunningAsync()).ParkAsync()).Split('@')[0],
        ("replay" or "drop", "payments") => "thanks",
        ("--app", _) => typeof(Order).Assembly.Location,
        var (_, word) when word.StartsWith("http", StringComparison.Ordinal) => (await shop.RunningAsync()).Node,
        var (_, word) when word.StartsWith("Host=db;", StringComparison.Ordinal) => (await shop.RunningAsync()).Postgres,
        var (option, word) when s_paths.Contains(option) || (i > 0 && Path.Exists(_folder[word.TrimStart('/')])) =>
            _folder[word.TrimStart('/')],
        var (_, word) => word,
    };

    /// <summary>The files, and the running application for those lines that need it.</summary>
    public sealed class Shop : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();
        private Task<RunningShop>? _running;
        private Task<PostgresServer>? _postgres;
        private BookieCluster? _empty;

        public string Folder => _folder.Path;

        public Task InitializeAsync() => ShopFolder.FillAsync(_folder);

        public async Task DisposeAsync()
        {
            if (_running is { IsCompletedSuccessfully: true })
                await (await _running).DisposeAsync();
            if (_postgres is { IsCompletedSuccessfully: true })
                await (await _postgres).DisposeAsync();
            if (_empty is not null)
                await _empty.DisposeAsync();
            _folder.Dispose();
        }

        internal Task<RunningShop> RunningAsync() => _running ??= RunningShop.StartAsync();

        /// <summary>The place of servers that have never had a book.</summary>
        internal async Task<string> EmptyClusterAsync() => (_empty = await BookieCluster.StartAsync(3)).Place;

        /// <summary>The address of a new schema in PostgreSQL, which is empty or has a closed book.</summary>
        internal async Task<string> SchemaAsync(bool withBook)
        {
            var (server, schema) = (await (_postgres ??= PostgresServer.StartAsync(new() { Fsync = true })), $"s{Guid.NewGuid():N}");
            if (withBook)
            {
                var builder = Orders.Register(new DaybookBuilder()).Configure(options => options.Partitions = 4);
                await using var book = await builder.UsePostgres(server.ConnectionString, options => options with { Schema = schema })
                    .OpenAsync();
                await Orders.FillAsync(book);
            }
            return $"postgres://postgres@127.0.0.1:{server.Port}/postgres?schema={schema}";
        }

        /// <summary>Makes an event store of Marten.</summary>
        /// <returns>Its database.</returns>
        internal async Task<string> MartenAsync()
        {
            var database = (await RunningAsync()).Postgres;
            await using var marten = DocumentStore.For(database);
            await using var session = marten.LightweightSession();
            session.Events.StartStream(Guid.NewGuid(), new OrderPaid(1), new OrderPaid(2));
            await session.SaveChangesAsync();
            return database;
        }
    }

    /// <summary>Ends a command once it has written a line.</summary>
    private sealed class EndingWriter(CancellationTokenSource? stop) : StringWriter
    {
        public override Task WriteLineAsync(string? value)
        {
            WriteLine(value);
            return stop?.CancelAsync() ?? Task.CompletedTask;
        }
    }
}
