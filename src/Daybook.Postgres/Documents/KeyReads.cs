using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>Reads documents by key. A lone read goes to the server at once, and those that arrive meanwhile share a statement. Each caller
/// gets the stored JSON, so none shares an object with another, or fails for another's document.</summary>
internal sealed class KeyReads<TDocument>
    where TDocument : class
{
    private const int StatementKeys = 100;

    /// <summary>Few, so that reads share statements under load, but more than one, so that a slow one does not stall all.</summary>
    private const int SharedStatements = 2;

    private readonly PostgresDatabase _database;
    private readonly PostgresReadModel<TDocument> _model;
    private readonly CallBatcher<Wanted, byte[]?> _batcher;
    private readonly string _one;
    private readonly string _many;
    private int _readers;

    internal KeyReads(PostgresDatabase database, PostgresReadModel<TDocument> model)
    {
        _database = database;
        _model = model;
        _batcher = new(database.Options.Scheduler, StatementKeys, SharedStatements, RunAsync);
        _one = $"select document from {model.Source} where key = $1";
        _many = $"select key, document from {model.Source} where key = any($1)";
    }

    /// <param name="key">The document's key.</param>
    /// <param name="needed">The checkpoints that the server must have.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if there is no such document.</returns>
    internal async ValueTask<byte[]?> ReadAsync(string key, JournalOffset[] needed, CancellationToken cancellationToken)
    {
        try
        {
            // In another encoding, the server rejects a whole statement for one key that it cannot hold.
            if (Interlocked.Increment(ref _readers) > 1 && _database.Encoding.IsUtf8)
                return await _batcher.CallAsync(new Wanted(key, needed), cancellationToken).ConfigureAwait(false);
            var rows = _model.ReadAsync(command => Fill(command, key), row => row.GetFieldValue<byte[]>(0), needed, cancellationToken);
            return await rows.FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _readers);
        }
    }

    /// <summary>Selects keys and documents.</summary>
    internal void Fill(NpgsqlCommand command, string[] keys)
    {
        command.CommandText = _many;
        command.Parameters.Add(new NpgsqlParameter<string[]> { TypedValue = keys });
    }

    private static JournalOffset[] Furthest(List<BatchedCall<Wanted, byte[]?>> calls)
    {
        var furthest = new JournalOffset[calls.Max(call => call.Request.Needed.Length)];
        foreach (var call in calls)
        {
            foreach (var (partition, offset) in call.Request.Needed.Index())
                furthest[partition] = offset > furthest[partition] ? offset : furthest[partition];
        }
        return furthest;
    }

    private void Fill(NpgsqlCommand command, string key)
    {
        command.CommandText = _one;
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = key });
    }

    private async Task RunAsync(List<BatchedCall<Wanted, byte[]?>> calls, CancellationToken cancellationToken)
    {
        string[] keys = [.. calls.Select(call => call.Request.Key)];
        var rows = _model.ReadAsync(command => Fill(command, keys),
            static row => KeyValuePair.Create(row.GetString(0), row.GetFieldValue<byte[]>(1)), Furthest(calls), cancellationToken);
        var found = await rows.ToDictionaryAsync(StringComparer.Ordinal, cancellationToken).ConfigureAwait(false);
        foreach (var call in calls)
            call.TrySetResult(found.GetValueOrDefault(call.Request.Key));
    }

    private readonly record struct Wanted(string Key, JournalOffset[] Needed);
}
