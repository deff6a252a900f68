using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Watching;

/// <summary>A transaction that <see cref="TransactionMarks"/> has begun. It rolls back unless it is committed.</summary>
internal sealed class MarkedTransaction(NpgsqlConnection connection, NpgsqlTransaction transaction) : IAsyncDisposable
{
    /// <summary>For the code of a projection, which must not commit.</summary>
    internal NpgsqlTransaction Inner => transaction;

    internal async Task CommitAsync(CancellationToken cancellationToken)
    {
        if (connection.HandOver() is { } handOver)
            await connection.ExecuteAsync(handOver, cancellationToken).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
    }

    public ValueTask DisposeAsync() => transaction.DisposeAsync();
}
