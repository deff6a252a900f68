using Daybook.Benchmarks;
using Daybook.Benchmarks.Peers;
using Daybook.Benchmarks.Scale;
using Daybook.Benchmarks.Scenarios;
using Daybook.Peers.Replicas;
using Daybook.Postgres;
using Daybook.Servers.Postgres;

namespace Daybook.Peers;

/// <summary>A book on PostgreSQL with the default options, and hand-written SQL on the same kind of server.</summary>
internal static class PostgresSystem
{
    public const string Name = "daybook-postgres";

    public static SystemUnderTest Append { get; } = Alone((book, _) => AppendScenario.Operation(book));

    public static SystemUnderTest Command { get; } = Alone(Deposits);

    public static SystemUnderTest Transfer { get; } = Alone(TransferScenario.Operation);

    public static SystemUnderTest OwnerCommand { get; } = OneOfTwo(Deposits, forwards: false);

    public static SystemUnderTest ForwardedCommand { get; } = OneOfTwo(Deposits, forwards: true);

    public static SystemUnderTest OwnerTransfer { get; } = OneOfTwo(TransferScenario.Operation, forwards: false);

    public static SystemUnderTest ForwardedTransfer { get; } = OneOfTwo(TransferScenario.Operation, forwards: true);

    /// <summary>Three replicas that each own some of the partitions. The one in this process takes the load.</summary>
    public static SystemUnderTest SpreadTransfer { get; } = new($"{Name}-spread", "disk", async (arguments, _) =>
    {
        var server = await StartServerAsync();
        var settings = new ReplicaSettings(server.ConnectionString, arguments.Partitions, Spreads: true, Groups: arguments.Groups);
        var local = await Replica.StartAsync(settings);
        var second = await Replica.StartProcessAsync(settings, isFirst: false);
        var third = await Replica.StartProcessAsync(settings, isFirst: false);
        await BenchmarkBook.OpenAccountsAsync(local.Book, arguments.Accounts, arguments.Groups);
        return new RunningSystem(TransferScenario.Operation(local.Book, arguments), server, second, third, local);
    }) { IsAbort = e => e is InDoubtException or DaybookException { Code: ErrorCode.Overloaded or ErrorCode.Unavailable } };

    /// <summary>The statement of the scenario <c>postgres-transfer</c>.</summary>
    public static SystemUnderTest SqlTransfer { get; } = new("postgres-transfer", "disk", async (arguments, _) =>
    {
        var server = await StartServerAsync();
        var peer = await PostgresPeer.PrepareAsync(server.ConnectionString, arguments.Accounts, arguments.Groups);
        return new RunningSystem(peer.TransferOperation(arguments), server, peer);
    });

    /// <summary>Starts an empty server with the settings that every system on PostgreSQL gets.</summary>
    public static Task<PostgresServer> StartServerAsync() => PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });

    private static Func<int, ValueTask> Deposits(IDaybook book, BenchmarkArguments arguments) =>
        CommandScenario.Operation(book, arguments.Accounts);

    private static SystemUnderTest Alone(Func<Book, BenchmarkArguments, Func<int, ValueTask>> operation) =>
        new(Name, "disk", async (arguments, _) =>
        {
            var server = await StartServerAsync();
            var book = await (arguments.History is { } history
                ? ColdBook.OpenAsync(server.ConnectionString, arguments, history)
                : OpenCachedAsync(server.ConnectionString, arguments));
            return new RunningSystem(operation(book, arguments), server, book);
        });

    private static async Task<Book> OpenCachedAsync(string database, BenchmarkArguments arguments)
    {
        var book = await new DaybookBuilder().UsePostgres(database).UseAccounts().UseGroups(arguments.Groups)
            .Configure(options => options.Partitions = arguments.Partitions).OpenAsync();
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts, arguments.Groups);
        return book;
    }

    private static SystemUnderTest OneOfTwo(Func<IDaybook, BenchmarkArguments, Func<int, ValueTask>> operation, bool forwards) =>
        new(forwards ? $"{Name}-forwarded" : Name, "disk", async (arguments, _) =>
        {
            var pair = await ReplicaPair.StartAsync(arguments, forwards);
            return new RunningSystem(operation(pair.Book, arguments), pair);
        });
}
