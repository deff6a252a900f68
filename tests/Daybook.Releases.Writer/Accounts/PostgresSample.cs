using System.ComponentModel.DataAnnotations;
using Daybook.Postgres;
using Daybook.Postgres.Queries;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Tables;
using Daybook.Projections;
using Daybook.Releases.Samples;
using Npgsql;

namespace Daybook.Releases.Accounts;

/// <summary>The accounts with documents, a table, a projection in SQL and the progress of the reaction in PostgreSQL.</summary>
internal sealed class PostgresSample(string folder) : AccountsSample(folder)
{
    protected override DaybookBuilder Builder()
    {
        var builder = base.Builder();
        builder.AddTableProjection<Sums, Sum>();
        builder.AddRawProjection<EventCounts>();
        return builder;
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        await foreach (var line in base.ReadAsync(book))
            yield return line;
        var large = await book.ReadModel<Balance>().InPostgres()
            .Where(balance => balance.Size, Comparison.Equal, Size.Large).OrderBy(balance => balance.Amount).ToListAsync();
        yield return $"query: {string.Join(", ", large.Select(row => row.Key))}";
        yield return $"table: {await SelectAsync("string_agg(t::text, ' ' order by stream)", "projection_sums t")}";
        yield return $"counted events: {await SelectAsync("sum(events)", "event_counts")}";
    }

    private Task<object?> SelectAsync(string value, string table) =>
        PostgresDump.ExecuteAsync(Postgres!, $"select {value} from {PostgresDump.Schema}.{table}");
}

public sealed record Sum([property: Key] string Stream, decimal Amount, int Events);

[Projection("sums", Version = 1)]
public sealed class Sums : ITableProjection<Sum>
{
    public IEnumerable<RowChange<Sum>> ChangesOf(ProjectedEvent projected) =>
        projected.Body is Moved moved ? [RowChange.Add(new Sum(projected.Recorded.Stream.Value, moved.Amount, 1))] : [];
}

[Projection("event_counts", Version = 1)]
public sealed class EventCounts : IRawProjection
{
    public ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default) =>
        ExecuteAsync(connection, $"create table if not exists {schema}.event_counts (events int)", cancellationToken);

    public ValueTask ApplyAsync(
        NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default) =>
        ExecuteAsync(connection, $"insert into {schema}.event_counts values ({batch.Events.Count})", cancellationToken);

    private static async ValueTask ExecuteAsync(NpgsqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }
}
