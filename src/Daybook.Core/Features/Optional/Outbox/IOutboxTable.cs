using System.Diagnostics.CodeAnalysis;

namespace Daybook.Outboxes;

/// <summary>The outbox table in an application's database, which queues commands to send to the book.</summary>
/// <remarks>
/// Calls may be concurrent, and see committed rows only. A call that throws may have taken effect, and is repeated. Several rows may have
/// one key; they are copies that a retried transaction has left.
/// </remarks>
[Experimental("DAYBOOK900")]
public interface IOutboxTable
{
    /// <summary>
    /// Reads up to <paramref name="limit"/> rows in key order, starting at the key <paramref name="first"/> (inclusive). All rows come from
    /// one consistent snapshot.
    /// </summary>
    IAsyncEnumerable<OutboxRow> ReadAsync(string first, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Reads up to <paramref name="limit"/> of the oldest rows in insertion order, from one consistent snapshot. The default implementation
    /// uses key order.
    /// </summary>
    IAsyncEnumerable<OutboxRow> ReadInOrderAsync(int limit, CancellationToken cancellationToken) => ReadAsync("", limit, cancellationToken);

    /// <summary>Counts the rows in the outbox table.</summary>
    Task<long> CountAsync(CancellationToken cancellationToken) =>
        ReadAsync("", int.MaxValue, cancellationToken).LongCountAsync(cancellationToken).AsTask();

    /// <summary>
    /// Reserves resources so that the outbox keeps working when the application exhausts its connection pool. An open book calls this every
    /// few seconds.
    /// </summary>
    Task ReserveAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Releases the resources, such as a database connection, that <see cref="ReserveAsync"/> set aside. It is called when the book closes.
    /// </summary>
    Task ReleaseAsync() => Task.CompletedTask;

    /// <summary>Checks whether a row with the given key exists.</summary>
    Task<bool> ContainsAsync(string key, CancellationToken cancellationToken);

    /// <summary>Replaces the content of every stored row that has the given row's key. Does nothing if there is none.</summary>
    Task UpdateAsync(OutboxRow row, CancellationToken cancellationToken);

    /// <summary>Deletes the rows with these keys.</summary>
    Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellationToken);
}

/// <summary>A row of the outbox table: one command that the application has queued to be sent to the book.</summary>
/// <remarks>
/// A key consists of 32 hexadecimal digits that name the transaction and begin with its time, a hyphen, and the command's number in that
/// transaction as 9 decimal digits, from 1. A prefix that ends with a dot may give the row a later place in key order.
/// </remarks>
/// <param name="Key">
/// The outbox row's key. It combines an id of the database transaction that queued the command with the command's sequence number in that
/// transaction.
/// </param>
/// <param name="Content">The command with its metadata, as JSON.</param>
[Experimental("DAYBOOK900")]
public readonly record struct OutboxRow(string Key, string Content);
