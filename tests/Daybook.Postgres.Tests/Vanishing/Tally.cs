using Daybook.Postgres.Pooling;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Store;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Tests.Vanishing;

/// <summary>Counts all batches in one row, and then does something else while it holds the row's lock.</summary>
[Projection("tally")]
internal sealed class Tally(Func<NpgsqlConnection, Task>? then = null) : IRawProjection
{
    /// <summary>The writer of a process of its own, with the pool that <c>UsePostgres</c> would give it.</summary>
    internal IProjectionWriter WriterAt(Site site, string connectionString, string schema = "daybook") =>
        WriterAt(site, Site.OptionsFor(connectionString) with { Schema = schema }, connectionString);

    internal IProjectionWriter WriterAt(Site site, PostgresOptions options, string connectionString)
    {
        var pool = new ConnectionPool(StorePools.Of(options));
        return site.Parts.Own(new PostgresProjections(new() { ConnectionString = connectionString, Schema = options.Schema, Pool = pool }))
            .Writer(this);
    }

    public async ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default) =>
        await connection.ExecuteAsync($"create table {schema}.tally as select 0 as count", cancellationToken);

    public async ValueTask ApplyAsync(
        NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default)
    {
        await connection.ExecuteAsync($"update {schema}.tally set count = count + 1", cancellationToken);
        await (then?.Invoke(connection) ?? Task.CompletedTask);
    }
}
