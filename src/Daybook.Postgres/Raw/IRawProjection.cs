using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Raw;

/// <summary>
/// A projection that applies events with your own SQL, which commits in the same transaction as the projection's progress. Mark the class
/// with <see cref="ProjectionAttribute"/>.
/// </summary>
/// <remarks>
/// Use it when document and table projections do not fit: they write in bulk, while its speed depends on your statements.
/// </remarks>
public interface IRawProjection
{
    /// <summary>
    /// Creates the projection's tables when this version of the projection first starts. Include the version number in the table names.
    /// </summary>
    /// <remarks>It runs in the transaction that records the version.</remarks>
    /// <param name="connection">The connection, in a transaction.</param>
    /// <param name="schema">The schema of the book, ready for use in statements: quoted if its name is a reserved word.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default);

    /// <summary>
    /// Applies a batch of events to the projection's tables. It may be retried, so it must have no side effects outside the transaction,
    /// and must not commit or roll back.
    /// </summary>
    /// <remarks>
    /// <para>After a conflict, a lost connection or a crash, the work is rolled back and the method is called again with the same
    /// batch.</para>
    /// <para>When it throws, the batch is rolled back. Its events are then applied one at a time, in a transaction that is rolled back too,
    /// to find the event to park at. A <see cref="PoisonEventException"/> names that event directly.</para>
    /// </remarks>
    /// <param name="connection">The connection, in a <c>REPEATABLE READ</c> transaction.</param>
    /// <param name="schema">The schema of the book, ready for use in statements: quoted if its name is a reserved word.</param>
    /// <param name="batch">Events of one partition not yet applied, in order; at least one.</param>
    /// <param name="cancellationToken">Cancels the operation; the batch is rolled back.</param>
    ValueTask ApplyAsync(NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default);
}
