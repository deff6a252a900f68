namespace Daybook.Postgres.Store;

/// <summary>The statements of one check of a server, and of what an operator decides about it.</summary>
internal sealed class ServerCheck(StoreServer server) : IAsyncDisposable
{
    private readonly StatementRunner _runner = new(server);

    /// <returns>Null while a dump is being restored.</returns>
    internal async Task<ServerFacts?> ReadFactsAsync(CancellationToken cancellationToken) =>
        (await RunAsync(ServerFacts.Query(server.Schema), cancellationToken).ConfigureAwait(false)).SingleOrDefault();

    /// <exception cref="DaybookException">The server is not safe to write to.</exception>
    internal void RequireWritable(ServerFacts facts)
    {
        if (facts.Format > PostgresSchema.Format)
            throw StoreErrors.Newer(server, facts.Format);
        if (facts.IsReadOnly)
            throw StoreErrors.ReadOnly(server);
        if (!facts.Fsyncs && server.Options.RequiresFsync)
            throw StoreErrors.NoFsync(server);
        if (facts.Forbidden is { } tables)
            throw StoreErrors.MissingRights(server, tables);
    }

    /// <summary>Whether the server has all of these writes. The queries are guarded, as a pooler may send them to another server.</summary>
    internal async Task<bool> HasAsync(ServerFacts facts, IAcknowledgedWrite[] writes, CancellationToken cancellationToken)
    {
        foreach (var write in writes)
        {
            var query = write.IsPresent(server.Schema) with { Guard = facts.State };
            if (await RunAsync(query, cancellationToken).ConfigureAwait(false) is [false])
                return false;
        }
        return true;
    }

    /// <summary>Stops the book for all processes, until an operator accepts the loss.</summary>
    internal Task RecordLossAsync(ServerFacts facts, CancellationToken cancellationToken) =>
        WriteAsync($"update {server.Schema}.server set lost = true where history = $1", cancellationToken, facts.History);

    /// <summary>Records the confirmations of this process, and returns those of all.</summary>
    internal async Task<Evidence> TestifyAsync(ServerFacts facts, ITestifyingSession[] own, CancellationToken cancellationToken)
    {
        if (facts.Change is ServerChange.None or ServerChange.Cluster)
            return new([]);
        foreach (var session in own)
            await RunAsync(Testimony.Confirm(server.Schema, facts, session), cancellationToken).ConfigureAwait(false);
        return new(await RunAsync(Testimony.Query(server.Schema, facts), cancellationToken).ConfigureAwait(false));
    }

    /// <inheritdoc cref="ServerFacts.Adopt"/>
    internal Task AdoptAsync(ServerFacts facts, CancellationToken cancellationToken) =>
        RunAsync(facts.Adopt(server.Schema), cancellationToken);

    /// <summary>Writes durably, even if the book is stopped.</summary>
    internal Task WriteAsync(string sql, CancellationToken cancellationToken, params object[] parameters) =>
        RunAsync(new Statement<int>(sql, _ => 0, parameters) { Writes = true, Guard = "", IsLong = true }, cancellationToken);

    internal Task<List<T>> RunAsync<T>(Statement<T> statement, CancellationToken cancellationToken) =>
        _runner.RunAsync(statement, cancellationToken);

    public ValueTask DisposeAsync() => _runner.DisposeAsync();
}
