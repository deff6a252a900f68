using Bank.Accounts;
using Bank.Audit;
using Bank.CommandLine;
using Bank.Http;
using Bank.Import;
using Bank.ReadModels;

namespace Bank;

/// <summary>The services of the bank; the same for serving, importing and auditing.</summary>
internal static class BankHost
{
    internal const string ConnectionString = "Bank";
    internal const string Schema = "bank";

    /// <summary>Adds the book, in a folder or on bookies, its read models, and the services around it.</summary>
    public static void AddBank(this IHostApplicationBuilder builder, BankArguments arguments)
    {
        builder.Logging.ClearProviders().SetMinimumLevel(LogLevel.Warning)
            .AddFilter("Microsoft.Extensions.Hosting", LogLevel.None)
            .AddFilter("Daybook", LogLevel.Error)
            .AddFilter("Daybook.Hosting", LogLevel.Warning)
            .AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None) // the caller of the endpoint gets the result
            .AddSimpleConsole(console => console.SingleLine = true)
            .AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddSingleton(TimeProvider.System);
        builder.Configuration.AddEnvironmentVariables();
        var postgres = arguments.Postgres ?? builder.Configuration.GetConnectionString(ConnectionString);
        builder.AddDaybook(book => book
            .UseStorage(arguments)
            .UseReadModels(postgres)
            .Configure(options => options.StandBy = arguments.Serves)
            .AddBankHandlers()
            .AddProjection<Balances, Balance>()
            .AddProjection<RecentEntries, RecentEntry>()
            .AddProjection<MovementLog, LoggedMovement>()
            .AddProjection<Totals, Total>());
        builder.Services.AddSingleton<Delivery>().AddSingleton<Importer>().AddSingleton<Throughput>().AddSingleton<ReadModelClock>();
        builder.Services.AddTransient<Auditor>().AddTransient<FirstRun>();
    }

    /// <summary>Adds the domain: the same in one process, in a silo and in a client of silos.</summary>
    public static DaybookBuilder AddBankHandlers(this DaybookBuilder book) => book
        .Configure(options => options.MaxStreamsPerTransaction = Entries.Post.MaxAccounts + 1)
        .AddHandlersFrom<Transfer>();

    /// <summary>Adds the read models of silos and their clients, which keep them in PostgreSQL. There are none without it.</summary>
    public static DaybookBuilder AddReadModels(this DaybookBuilder book, string? postgres) => postgres is null
        ? book
        : book.UseReadModels(postgres).AddClusterProjections();

    /// <summary>Adds the projections that silos run.</summary>
    public static DaybookBuilder AddClusterProjections(this DaybookBuilder book) =>
        book.AddProjection<Balances, Balance>().AddProjection<Totals, Total>();

    /// <summary>The only lines that differ between a laptop and a cluster.</summary>
    private static DaybookBuilder UseStorage(this DaybookBuilder book, BankArguments arguments) => arguments.BookKeeper is { } zooKeeper
        ? book.UseBookKeeper(zooKeeper, ensemble: 3, writeQuorum: 3, ackQuorum: 2)
            .UseSqliteProjections(Path.Combine(arguments.DataFolder, "read-models.db"))
        : book.UseEmbedded(arguments.DataFolder);

    /// <summary>PostgreSQL if a connection string is given; else the SQLite file chosen by <see cref="UseStorage"/>.</summary>
    private static DaybookBuilder UseReadModels(this DaybookBuilder book, string? postgres) => string.IsNullOrWhiteSpace(postgres)
        ? book
        : book.UsePostgresProjections(postgres, options => options with { Schema = Schema });
}
