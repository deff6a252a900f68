using System.CommandLine.Parsing;
using System.Text;
using Daybook.Cli;
using Daybook.Dashboard.Tests.Documentation;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Leaks;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Dashboard.Tests.Offboarding;

/// <summary>Runs the command lines of docs/runbooks/offboarding.md in order, and then searches all that the book stores.</summary>
[Integration]
public sealed class OffboardingRunbookTests : IDisposable
{
    private const string Gone = "hushhush", Kept = "staysput";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Tenant_leaves_a_folder()
    {
        var place = _folder["data"];
        await RunAsync(place, book => book.UseEmbedded(place),
            mark => Task.FromResult(new LeakSearch(mark).InFolder(place).Places.ToList()));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tenant_leaves_PostgreSQL()
    {
        await using var server = await PostgresServer.StartAsync(new() { Fsync = true });
        await RunAsync(server.ConnectionString, book => book.UsePostgres(server.ConnectionString), mark => TablesWithAsync(server, mark));
    }

    /// <summary>A row as text shows binary columns in hexadecimal.</summary>
    private static async Task<List<string>> TablesWithAsync(PostgresServer server, string mark)
    {
        await using var database = NpgsqlDataSource.Create(server.ConnectionString);
        await using var search = database.CreateCommand("""
            select coalesce(array_agg(name), '{}') from (
                select format('%I.%I', schemaname, tablename) as name from pg_tables
                where schemaname !~ '^(pg_|information_schema)' offset 0
            ) tables where query_to_xml(format('select 1 from %s r where r::text ~ %L limit 1', name, $1), false, true, '')::text <> ''
            """);
        search.Parameters.Add(new() { Value = $"{mark}|{Convert.ToHexStringLower(Encoding.UTF8.GetBytes(mark))}" });
        return [.. (string[])(await search.ExecuteScalarAsync())!];
    }

    private static Task<RunningShop> StartAsync(Action<DaybookBuilder> store) =>
        RunningShop.StartWithOperatorAsync(book => Customers.Register(book), store: store);

    private async Task RunAsync(string place, Action<DaybookBuilder> store, Func<string, Task<List<string>>> search)
    {
        var lines = DocumentedLines.In(Checkout.Read("docs", "runbooks", "offboarding.md")).ToList();
        var (export, delete) = (lines.FindIndex(line => Is(line, "export")), lines.FindIndex(line => Is(line, "tenants delete")));
        await using (var shop = await StartAsync(store))
        {
            await Customers.FillAsync(shop, "north", Gone);
            await Customers.FillAsync(shop, "north-2", Kept);
            Assert.Contains("'north' is suspended", (await ToolAsync(lines[..export], place, shop))[^1], StringComparison.Ordinal);
        }
        Assert.InRange((await search(Gone)).Count, 3, int.MaxValue); // at least the journal, the documents and the keys
        var moved = await ToolAsync(lines[export..delete], place, null);
        Assert.Equal(moved[^2], moved[^1]);

        await using (var shop = await StartAsync(store))
        {
            var outputs = await ToolAsync(lines[delete..], place, shop);
            Assert.Contains("Deleted", outputs[1], StringComparison.Ordinal);
            Assert.DoesNotContain(outputs, output => output.Contains(Gone, StringComparison.Ordinal));
            await AssertWholeAsync(shop, "north-2", Kept);
        }
        Assert.Empty(await search(Gone));
        Assert.InRange((await search(Kept)).Count, 3, int.MaxValue);
        Assert.Equal(0, (await Cli.Tests.InProcessTool.ToolAsync("verify", "--book", place)).Code);
        await using var other = await StartAsync(book => book.UseEmbedded(_folder["other"]));
        await AssertWholeAsync(other, "north", Gone);

        static bool Is(string line, string command) => line.StartsWith($"daybook {command} ", StringComparison.Ordinal);
    }

    private static async Task AssertWholeAsync(RunningShop shop, string tenant, string mark)
    {
        var book = shop.Book.ForTenant(tenant);
        Assert.Equal(new Stock(169, 151), (await book.ReadAsync<Stock>($"{mark}0")).State);
        Assert.Equal($"{mark}1@example.org", (await book.ReadAsync<Customer>($"{mark}1")).State?.Email);
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Take($"{mark}0", 1), new CommandId(Guid.NewGuid())));
    }

    /// <returns>What each line has printed.</returns>
    private async Task<List<string>> ToolAsync(List<string> lines, string place, RunningShop? node)
    {
        var outputs = new List<string>();
        foreach (var line in lines)
        {
            var words = CommandLineParser.SplitCommandLine(line).Skip(1).Select(word => word switch
            {
                "$NODE" => $"{node!.Address}",
                "$BOOK" => place,
                "$OTHER" => _folder["other"],
                "north.jsonl" or "north-keys.db" => _folder[word],
                _ => word,
            });
            using var output = new StringWriter();
            var code = await DaybookTool.RunAsync([.. words], name => name == "DAYBOOK_TOKEN" ? "ada" : null, output, output);
            Assert.True(code == 0, $"{line} ended with {code}: {output}");
            outputs.Add(output.ToString());
        }
        return outputs;
    }
}
