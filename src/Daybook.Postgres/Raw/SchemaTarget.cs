using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Raw;

/// <summary>One build of a projection with schemas of its own.</summary>
internal sealed class SchemaTarget : IProjectionTarget
{
    private readonly PostgresDatabase _database;
    private readonly ISchemaProjection _code;
    private readonly ProjectionSchemas _schemas;

    internal SchemaTarget(PostgresDatabase database, BuildKey build, ISchemaProjection code)
    {
        (_database, _code, Build) = (database, code, build);
        _schemas = build.SchemasIn(database.Schema);
        Shape = ProjectionShape.OfSchema(code.GetType(), code.Stored);
        Table = BuildKey.Qualified(database.Schema, build.Table);
    }

    public BuildKey Build { get; }

    public string Kind => ProjectionKind.Schema;

    public string Shape { get; }

    /// <summary>A view: what the build keeps, as keys and documents.</summary>
    public string Table { get; }

    private string Mark => $"Daybook {_schemas.Book}: {Build}";

    public async ValueTask CreateAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await DropLeftoverAsync(connection, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync($"create schema {_schemas.Build}", cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync($"comment on schema {_schemas.Build} is '{Mark}'", cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync($"create schema if not exists {_schemas.Shown}", cancellationToken).ConfigureAwait(false);
        await _code.CreateAsync(connection, _schemas, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync($"create view {Table} as {_code.RowsOf(_schemas)}", cancellationToken).ConfigureAwait(false);
        if (Build.IsShadow) // stays empty: which event changed a row is not known here
            await connection.ExecuteAsync(ShadowEvents.Create(_database.Schema, Build, ["key text not null"], "key"),
                cancellationToken).ConfigureAwait(false);
    }

    public IPartitionFold NewFold() =>
        new RawPartitionFold(Build.Projection, (transaction, batch, token) => _code.ApplyAsync(transaction, _schemas, batch, token));

    public Refold NewRefold(PostgresDatabase database) => new BuildRebuild(database, Build);

    public IProjectionTarget Of(BuildKey other) => new SchemaTarget(_database, other, _code);

    /// <summary>A build's schema outlives the book's, without its checkpoints. Only the mark proves whose it is.</summary>
    private async Task DropLeftoverAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var mark = await connection.ScalarAsync(
            "select obj_description(to_regnamespace($1), 'pg_namespace')", cancellationToken, _schemas.Build).ConfigureAwait(false);
        if (Mark.Equals(mark))
            await connection.ExecuteAsync($"drop schema {_schemas.Build} cascade", cancellationToken).ConfigureAwait(false);
    }
}
