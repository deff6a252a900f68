using System.ComponentModel.DataAnnotations;
using System.Data.Common;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Tables;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Tests.Books;

/// <summary>While it is on, the projections that get it fail as in an outage, so a rebuild cannot finish.</summary>
internal sealed class Outage
{
    private volatile bool _isOn;

    internal bool IsOn
    {
        get => _isOn;
        set => _isOn = value;
    }

    internal void Check()
    {
        if (IsOn)
            throw new IOException("The service is down.");
    }
}

[Projection("documents")]
internal sealed class HeardDocuments(Outage outage) : IDocumentProjection<Heard>, IIndexedProjection<Heard>
{
    public void DeclareIndexes(DocumentIndexes<Heard> indexes) => indexes.By(o => o.Count);

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

    public Heard? Apply(string key, Heard? heard, ProjectedEvent projected)
    {
        outage.Check();
        return new((heard?.Count ?? 0) + 1);
    }
}

internal sealed record HeardRow([property: Key] string Id, long Count, DateTimeOffset First, DateOnly Last);

[Projection("rows", Order = ProjectionOrder.ByCommand)]
internal sealed class HeardRows : ITableProjection<HeardRow>
{
    public IEnumerable<RowChange<HeardRow>> ChangesOf(ProjectedEvent projected) =>
        [RowChange.Add(new HeardRow("all", 1, DateTimeOffset.MinValue, DateOnly.MaxValue))];
}

[Projection("own")]
internal sealed class HeardInSchema : ISchemaProjection
{
    public IReadOnlyCollection<Type> Stored => [typeof(Heard)];

    public ValueTask CreateAsync(NpgsqlConnection connection, ProjectionSchemas schemas, CancellationToken cancellationToken = default) =>
        HeardRaw.RunAsync(connection, $"create table {schemas.Build}.heard (count integer)");

    public string RowsOf(ProjectionSchemas schemas) => $"select 'all' as key, to_jsonb(sum(count)) as document from {schemas.Build}.heard";

    public ValueTask ApplyAsync(
        NpgsqlTransaction transaction, ProjectionSchemas schemas, ProjectionBatch batch, CancellationToken cancellationToken = default) =>
        HeardRaw.RunAsync(transaction.Connection!, $"insert into {schemas.Build}.heard values ({batch.Events.Count})");
}

[Projection("raw")]
internal sealed class HeardRaw : IRelationalProjection
{
    public ValueTask CreateAsync(DbConnection connection, CancellationToken cancellationToken = default) =>
        RunAsync(connection, $"create table {TableIn(connection)} (count integer)");

    public ValueTask ApplyAsync(DbConnection connection, ProjectionBatch batch, CancellationToken cancellationToken = default) =>
        RunAsync(connection, $"insert into {TableIn(connection)} values ({batch.Events.Count})");

    internal static async ValueTask RunAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await command.ExecuteNonQueryAsync();
    }

    private static string TableIn(DbConnection connection) => connection is NpgsqlConnection ? "daybook.raw_heard" : "raw_heard";
}
