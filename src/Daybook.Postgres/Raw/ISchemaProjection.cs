using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Raw;

/// <summary>
/// A read model written with your own statements or by another library, inside the transaction that moves the checkpoint, like an
/// <see cref="IRawProjection"/>. Daybook makes a schema for each of its builds, so it is rebuilt, verified and dropped as documents and
/// tables are. Mark the class with <see cref="ProjectionAttribute"/>.
/// </summary>
public interface ISchemaProjection
{
    /// <summary>The types whose properties are stored. When these change, the version of the projection must change.</summary>
    IReadOnlyCollection<Type> Stored { get; }

    /// <summary>Creates the tables of a build in <see cref="ProjectionSchemas.Build"/>, in the transaction that records the
    /// build.</summary>
    /// <param name="connection">The connection, in that transaction.</param>
    /// <param name="schemas">The schemas, which exist.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    ValueTask CreateAsync(NpgsqlConnection connection, ProjectionSchemas schemas, CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns a SQL query for all of a build's data, with the columns <c>key text</c> (unique) and <c>document jsonb</c>. It is used to
    /// compare builds, so leave out values that differ between them, such as the time of writing.
    /// </summary>
    string RowsOf(ProjectionSchemas schemas);

    /// <inheritdoc cref="IRawProjection.ApplyAsync" path="/summary|/remarks"/>
    /// <param name="transaction">The transaction, <c>REPEATABLE READ</c>; it also gives the connection.</param>
    /// <param name="schemas">The schemas of the build that the batch is for.</param>
    /// <param name="batch">Events of one partition not yet applied, in order; at least one.</param>
    /// <param name="cancellationToken">Cancels the operation; the batch is rolled back.</param>
    ValueTask ApplyAsync(NpgsqlTransaction transaction, ProjectionSchemas schemas, ProjectionBatch batch,
        CancellationToken cancellationToken = default);
}
