using Daybook.Benchmarks;
using Daybook.Benchmarks.Scenarios;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;

namespace Daybook.Peers.Replicas;

/// <summary>PostgreSQL and two replicas with open accounts: one in this process, which takes the load, and one in a child.</summary>
internal sealed class ReplicaPair(PostgresServer server, Replica local, ServerProcess other) : IAsyncDisposable
{
    public IDaybook Book => local.Book;

    public ServerProcess Other => other;

    /// <param name="arguments">The numbers of partitions, accounts and groups.</param>
    /// <param name="forwards">Whether the child owns the book, so that this process forwards every command.</param>
    public static async Task<ReplicaPair> StartAsync(BenchmarkArguments arguments, bool forwards)
    {
        var server = await PostgresSystem.StartServerAsync();
        var settings = new ReplicaSettings(server.ConnectionString, arguments.Partitions, Groups: arguments.Groups);
        var owner = forwards ? await Replica.StartProcessAsync(settings, isFirst: true) : null;
        var local = await Replica.StartAsync(settings);
        if (!forwards)
            await local.OwnsAsync();
        var pair = new ReplicaPair(server, local, owner ?? await Replica.StartProcessAsync(settings, isFirst: false));
        await BenchmarkBook.OpenAccountsAsync(pair.Book, arguments.Accounts, arguments.Groups);
        return local.IsOwner != forwards ? pair : throw new InvalidOperationException("The wrong replica owns the book.");
    }

    /// <summary>The local replica stops first, because it would wait for a killed one.</summary>
    public async ValueTask DisposeAsync()
    {
        await local.DisposeAsync();
        await other.DisposeAsync();
        await server.DisposeAsync();
    }
}
