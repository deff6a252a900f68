using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>
/// Decides whether a book gets its first checkpoint in a schema. Books enter one at a time, so of two with the same projections the first
/// claim wins all of them.
/// </summary>
internal sealed class SchemaEntry(PostgresDatabase database, IReadOnlyList<ProjectionId> projections)
{
    private readonly string[] _names = [.. projections.Select(projection => projection.Name)];
    private readonly int[] _versions = [.. projections.Select(projection => projection.Version)];
    private readonly string _own = $"select from {database.Schema}.checkpoints where starts_with(book, $1)";

    /// <summary>Call it in the transaction of a claim.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.OtherBook"/>: the book has no checkpoint here, and another book has one of
    /// its projections.</exception>
    internal async Task CheckAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (database.Book is not { } book
            || await connection.ScalarAsync($"select exists ({_own})", cancellationToken, book).ConfigureAwait(false) is true)
            return;
        await connection.LockAsync($"daybook entry {database.Schema}", cancellationToken).ConfigureAwait(false);
        var taken = await connection.QueryAsync(
            $"""
            select projection, version, book from {database.Schema}.checkpoints
            where (projection, version) in (select * from unnest($2, $3)) and book is not null and not exists ({_own}) limit 1
            """,
            row => (Projection: new ProjectionId(row.GetString(0), row.GetInt32(1)), Book: row.GetString(2)),
            cancellationToken, book, _names, _versions).ConfigureAwait(false);
        if (taken is [var other])
            throw PostgresErrors.OtherBook(database, other.Projection, other.Book);
    }
}
