using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>
/// The <see cref="KeyOrigins"/> of one build of documents. They are finished rows in <c>orders</c>, so they need no migration and go with
/// their build. An entry may be stored several times, which keeps batches from conflicting. Thread-safe.
/// </summary>
internal sealed class StoredOrigins(BuildKey build, SchemaName schema)
{
    private const string Row = "projection = $1 and version = $2 and build = $3";
    private const string Verb = "origin";

    private readonly object[] _key = [build.Projection.Name, build.Projection.Version, build.Number];
    private volatile KeyOrigins _known = KeyOrigins.None;
    private volatile bool _isOutdated;

    /// <summary>What was committed at the last <see cref="RefreshAsync"/>.</summary>
    internal KeyOrigins Known => _known;

    /// <summary>Whether entries may have been added since.</summary>
    internal bool IsOutdated => _isOutdated;

    private string Insert => $"insert into {schema}.orders (verb, projection, version, build, partition, done_at, error) " +
        $"select '{Verb}', $1, $2, $3, 0, now(), unnest($4::text[])";

    private string Lock => $"daybook origins {schema.Name} {build}";

    internal async Task<KeyOrigins> ReadAsync(NpgsqlConnection connection, CancellationToken token) => new(await connection.QueryAsync(
        $"select error from {schema}.orders where verb = '{Verb}' and {Row}", row => row.GetString(0), token, _key).ConfigureAwait(false));

    /// <summary>Follows each claim. The lock waits for a <see cref="StartAsync"/> that has not seen the claim.</summary>
    internal async Task<bool> RefreshAsync(NpgsqlConnection connection, CancellationToken token)
    {
        _isOutdated = false;
        var found = await ReadAsync(connection, token).ConfigureAwait(false);
        if (found.Entries.Count == 0)
        {
            await connection.LockAsync(Lock, token).ConfigureAwait(false);
            found = await ReadAsync(connection, token).ConfigureAwait(false);
        }
        _known = found;
        return true;
    }

    /// <inheritdoc cref="IOriginWriter.StartOriginsAsync"/>
    internal async Task<int> StartAsync(NpgsqlConnection connection, CancellationToken token)
    {
        await connection.LockAsync(Lock, token).ConfigureAwait(false);
        string[] entries = [KeyOrigins.Start];
        return await connection.ExecuteAsync(
            $"{Insert} where not exists (select from {schema}.checkpoints where {Row})", token, [.. _key, entries]).ConfigureAwait(false);
    }

    internal NpgsqlBatchCommand Add(IReadOnlyCollection<string> entries)
    {
        _isOutdated = true;
        var command = new NpgsqlBatchCommand(Insert);
        foreach (var value in _key.Append(entries.ToArray()))
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }
}
