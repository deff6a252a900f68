using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Raw;

/// <summary>
/// A projection that writes its own tables, with SQL or another library, in a PostgreSQL schema that Daybook manages. Mark the class with
/// <see cref="ProjectionAttribute"/>.
/// </summary>
/// <remarks>
/// Like an <see cref="IRawProjection"/>, it runs in the transaction that advances the checkpoint. Each build gets a separate schema, so
/// Daybook can rebuild, verify and drop it like a document or table projection.
/// </remarks>
public interface ISchemaProjection
{
    /// <summary>
    /// The .NET types that the projection saves in its tables, listed so that Daybook can detect changes to them. If their properties
    /// change, increase the version in the <c>[Projection]</c> attribute.
    /// </summary>
    IReadOnlyCollection<Type> Stored { get; }

    /// <summary>
    /// Creates the projection's tables, on the first start and for each rebuild. Create them in the PostgreSQL schema whose name is passed
    /// in <c>schemas.Build</c>.
    /// </summary>
    /// <remarks>It runs in the transaction that records the build.</remarks>
    /// <param name="connection">The connection, in that transaction.</param>
    /// <param name="schemas">The schemas, which exist.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    ValueTask CreateAsync(NpgsqlConnection connection, ProjectionSchemas schemas, CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns a SQL query that selects all of the projection's data, as the columns <c>key text</c> (unique) and <c>document jsonb</c>.
    /// Daybook uses it to compare the data with a rebuilt copy.
    /// </summary>
    /// <remarks>Leave out values that differ between builds, such as the time of writing.</remarks>
    string RowsOf(ProjectionSchemas schemas);

    /// <inheritdoc cref="IRawProjection.ApplyAsync" path="/summary|/remarks"/>
    /// <param name="transaction">The transaction, <c>REPEATABLE READ</c>; it also gives the connection.</param>
    /// <param name="schemas">The schemas of the build that the batch is for.</param>
    /// <param name="batch">Events of one partition not yet applied, in order; at least one.</param>
    /// <param name="cancellationToken">Cancels the operation; the batch is rolled back.</param>
    ValueTask ApplyAsync(NpgsqlTransaction transaction, ProjectionSchemas schemas, ProjectionBatch batch,
        CancellationToken cancellationToken = default);
}
