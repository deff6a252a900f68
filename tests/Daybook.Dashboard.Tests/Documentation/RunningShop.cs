using System.Text.Json;
using Daybook.BookKeeper;
using Daybook.Hosting;
using Daybook.Cli.Tests;
using Daybook.Postgres;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Dashboard.Tests.Documentation;

/// <summary>The documentation's application while it runs, with a book on a cluster, read models in PostgreSQL, and a dashboard.</summary>
internal sealed class RunningShop : IAsyncDisposable
{
    private readonly BookieCluster _cluster;
    private readonly PostgresServer _postgres;
    private readonly WebApplication _app;

    private RunningShop(BookieCluster cluster, PostgresServer postgres)
    {
        (_cluster, _postgres) = (cluster, postgres);
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<QuestionService>();
        builder.AddDaybook(book => Orders.Register(book).AddProjection<Balances, Balance>().AddReaction<Thanks>()
            .Configure(options => options.Partitions = 4).UseBookKeeper(cluster.ConnectString, root: "/shop")
            .UsePostgresProjections(postgres.ConnectionString));
        _app = builder.Build();
        _app.MapDaybookDashboard(configure: options => options.AllowLocalRequests = true);
    }

    /// <summary>The address of its process.</summary>
    public string Node => _app.Urls.Single();

    /// <summary>The place of its book.</summary>
    public string Place => PlaceOf("shop");

    /// <summary>The database of its read models.</summary>
    public string Postgres => _postgres.ConnectionString;

    private IDaybook Book => _app.Services.GetRequiredService<IDaybook>();

    /// <exception cref="MissingToolException">ZooKeeper or PostgreSQL cannot be had here.</exception>
    public static async Task<RunningShop> StartAsync()
    {
        var postgres = await PostgresServer.StartAsync();
        var shop = new RunningShop(await StartClusterAsync(postgres), postgres);
        await shop._app.StartAsync();
        await shop._app.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        await Orders.FillAsync(shop.Book);
        return shop;
    }

    /// <summary>The place of another book on the same servers.</summary>
    public string PlaceOf(string root) => $"{_cluster.Place}/{root}";

    /// <summary>The id of a ledger of its book.</summary>
    public async Task<string> LedgerAsync() => (await LedgersAsync())[0];

    /// <summary>Ends a bookie for good. The writers of all partitions have replaced it afterwards.</summary>
    /// <returns>The id of the bookie.</returns>
    public async Task<string> LoseBookieAsync()
    {
        await _cluster.Bookies[^1].StopAsync();
        await Wait.UntilAsync(async () =>
        {
            await Orders.PayAllAsync(Book); // two of three bookies are enough for an answer; the writers may notice the third one later
            return !await IsWrittenToAsync(_cluster.Bookies[^1].Id);
        }, "the writers have replaced the bookie");
        return _cluster.Bookies[^1].Id;
    }

    /// <summary>Has the projection parked at an event that it could handle by now.</summary>
    /// <returns>The position of the event.</returns>
    public async Task<string> ParkAsync()
    {
        var questions = _app.Services.GetRequiredService<QuestionService>();
        questions.IsAway = true;
        await Book.SendAsync(new QuestionOrder("42"), new CommandId(Guid.NewGuid()));
        string? parked = null;
        await Wait.UntilAsync(async () => (parked = await ParkedAtAsync()) is not null, "the projection was parked");
        questions.IsAway = false;
        return parked!;
    }

    /// <summary>Makes another book on the same servers.</summary>
    /// <returns>Its place.</returns>
    public async Task<string> AddBookAsync()
    {
        var builder = Orders.Register(new DaybookBuilder()).UseBookKeeper(_cluster.ConnectString, root: "/spare");
        await using var book = await builder.OpenAsync();
        await Orders.FillAsync(book);
        return PlaceOf("spare");
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(); // or its dashboard keeps listening to the metrics of other tests
        await _app.DisposeAsync();
        await _postgres.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private static async Task<BookieCluster> StartClusterAsync(PostgresServer postgres)
    {
        try
        {
            return await BookieCluster.StartAsync(4);
        }
        catch
        {
            await postgres.DisposeAsync();
            throw;
        }
    }

    /// <summary>Whether the last entries of a ledger are for a bookie.</summary>
    private async Task<bool> IsWrittenToAsync(string bookie)
    {
        foreach (var ledger in await LedgersAsync())
        {
            var fragments = await ReadAsync("ledgers", "show", ledger, "--book", Place);
            if (fragments[^1].GetProperty("bookies").EnumerateArray().Any(id => id.GetString() == bookie))
                return true;
        }
        return false;
    }

    /// <summary>The last ledger of each partition. One that a takeover has closed never replaces a bookie.</summary>
    private async Task<string[]> LedgersAsync() => [.. (await ReadAsync("ledgers", "list", "--book", Place))
        .GroupBy(ledger => $"{ledger.GetProperty("partition")}", (_, ledgers) => $"{ledgers.Last().GetProperty("ledger")}")];

    private async Task<string?> ParkedAtAsync()
    {
        var runs = await ReadAsync("projections", "status", "balances", "--postgres", Postgres);
        return runs.Select(run => run.GetProperty("parkedAt").GetString()).FirstOrDefault(at => at is not null);
    }

    /// <summary>The rows that a command of the tool shows.</summary>
    private static async Task<JsonElement[]> ReadAsync(params string[] words)
    {
        var (_, output) = await InProcessTool.ToolAsync([.. words, "--json"]);
        return [.. JsonDocument.Parse(output).RootElement.EnumerateArray()];
    }
}
