using System.Runtime;
using System.Text.Json;
using Daybook.AspNetCore;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Peers;
using Daybook.Benchmarks.Scenarios;
using Daybook.Embedded;
using Daybook.Hosting;
using Daybook.Postgres;
using Daybook.Projections;
using Marten;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Peers.Http;

/// <summary>The child process of <c>http-transfer</c>. It prints its address, and then answers each line of input with its
/// <see cref="ServerFigures"/>.</summary>
internal static class TransferServer
{
    /// <summary>The first argument of the process.</summary>
    public const string Verb = "transfer-server";

    /// <summary>The line of input before a round.</summary>
    public const string RoundBegins = "begin";

    public const string Route = "/daybook/commands/Transfer";

    /// <summary>Lists the amounts of the accounts <c>from</c> and <c>to</c>, as the read model has them.</summary>
    public const string ListRoute = "/accounts";

    public static async Task<int> RunAsync(string json)
    {
        var settings = JsonSerializer.Deserialize<ServerSettings>(json)!;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        if (HasBook(settings))
            builder.AddDaybook(book => Configure(book, settings));
        await using var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        var marten = await MapAsync(app, settings);
        await app.StartAsync();
        if (HasBook(settings))
            await BenchmarkBook.OpenAccountsAsync(app.Services.GetRequiredService<IDaybook>(), settings.Accounts, settings.Groups);
        var lag = settings.System switch
        {
            HttpSystem.WithModel or HttpSystem.WithEvents => await LagProbe.StartAsync(app.Services),
            HttpSystem.MartenAsync => await LagProbe.StartAsync(marten!),
            _ => null,
        };
        Console.WriteLine(app.Urls.Single());
        await Task.Factory.StartNew(
            () => Report(settings, lag), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return 0;
    }

    private static bool HasBook(ServerSettings settings) =>
        settings.System is HttpSystem.Folder or HttpSystem.Postgres or HttpSystem.WithModel or HttpSystem.Waited or HttpSystem.WithEvents;

    private static void Configure(DaybookBuilder book, ServerSettings settings)
    {
        (settings.System == HttpSystem.Folder ? book.UseEmbedded(settings.Store) : book.UsePostgres(settings.Store))
            .UseAccounts().UseGroups(settings.Groups).Configure(options => options.Partitions = settings.Partitions);
        if (settings.System is HttpSystem.WithModel or HttpSystem.Waited)
            book.AddProjection<AccountTotals, AccountTotal>();
        if (settings.System == HttpSystem.WithEvents)
            book.AddEventsTable();
    }

    /// <returns>Marten's store, if that is the system.</returns>
    private static async Task<IDocumentStore?> MapAsync(WebApplication app, ServerSettings settings)
    {
        switch (settings.System)
        {
            case HttpSystem.Empty:
                MapPeer(app, (_, _) => ValueTask.CompletedTask);
                return null;
            case HttpSystem.Sql:
                var peer = await PostgresPeer.PrepareAsync(settings.Store, settings.Accounts, settings.Groups);
                MapPeer(app, peer.TransferOnceAsync);
                return null;
            case HttpSystem.Marten or HttpSystem.MartenAsync:
                var store = settings.System == HttpSystem.Marten
                    ? await MartenSystem.OpenAsync(settings.Store, settings.Accounts, settings.Groups)
                    : await MartenSystem.OpenWithDaemonAsync(settings.Store, settings.Accounts, settings.Groups);
                MapPeer(app, (transfer, key) => MartenSystem.TransferAsync(store, transfer, key));
                MapList(app, account => MartenSystem.BalanceAsync(store, account));
                return store;
            default:
                MapBook(app, settings.System);
                return null;
        }
    }

    private static void MapBook(WebApplication app, string system)
    {
        var gateway = app.MapDaybook(configure: options => options.Expose<Transfer>()).AllowAnonymous();
        if (system == HttpSystem.Waited)
            gateway.WaitForProjections("totals");
        if (!HttpSystem.HasLists(system))
            return;
        var totals = app.Services.GetRequiredService<IReadModel<AccountTotal>>();
        MapList(app, async account => (await totals.GetAsync(StreamId.For("account", account).Value))?.Amount ?? 0);
    }

    private static void MapList(WebApplication app, Func<string, Task<long>> amountOf)
    {
        app.MapGet(ListRoute, (string from, string to) => Task.WhenAll(amountOf(from), amountOf(to)));
        app.MapGet($"{ListRoute}/{{account}}", async (string account) => new ListedAccount(account, await amountOf(account)));
    }

    private static void MapPeer(WebApplication app, Func<Transfer, Guid, ValueTask> run) =>
        app.MapPost(Route, async (Transfer transfer, [FromHeader(Name = CommandHeaders.IdempotencyKey)] Guid key) =>
        {
            await run(transfer, key);
            return TypedResults.Ok(new Receipt(key));
        });

    private static void Report(ServerSettings settings, LagProbe? lag)
    {
        AllocationSampler? sampler = null;
        while (Console.ReadLine() is { } line)
        {
            lag?.IsActive = line == RoundBegins;
            sampler?.Print();
            sampler?.Dispose();
            sampler = settings.SamplesAllocations ? new AllocationSampler() : null;
            var figures = new ServerFigures(GC.GetTotalAllocatedBytes(), lag?.TakeP99(), JitInfo.GetCompilationTime());
            Console.WriteLine(JsonSerializer.Serialize(figures));
        }
    }
}

/// <summary>The response to a query for one account.</summary>
internal sealed record ListedAccount(string Account, long Amount);
