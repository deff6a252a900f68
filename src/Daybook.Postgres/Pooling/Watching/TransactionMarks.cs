using System.Data;
using System.Runtime.CompilerServices;
using Daybook.Postgres.Roles;
using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Watching;

/// <summary>
/// Marks a transaction of several round trips with two shared advisory locks: one names its schema, the other its ticket. Other processes
/// see them in <c>pg_locks</c>, also through a pooler, and they end with the transaction. The keys are a contract between releases.
/// </summary>
internal static class TransactionMarks
{
    /// <summary>The first key of the lock whose second key is <c>hashtext</c> of the schema.</summary>
    internal const int SchemaClass = 0x44594201;

    /// <summary>The first key of the lock whose second key is the ticket.</summary>
    internal const int TicketClass = 0x44594202;

    /// <summary>The first key of the lock with which a process shows that it still works on a ticket.</summary>
    internal const int AliveClass = 0x44594203;

    private static readonly ConditionalWeakTable<NpgsqlConnection, WatchedWork> s_work = [];
    private static readonly string s_mark = FormattableString.Invariant(
        $"select pg_advisory_xact_lock_shared({SchemaClass}, hashtext($1)), pg_advisory_xact_lock_shared({TicketClass}, $2)");

    private static readonly string s_liftingMark = $"{s_mark}, exists ({ServerTimeouts.Lift})";

    internal static void Assign(NpgsqlConnection connection, WatchedWork work) => s_work.AddOrUpdate(connection, work);

    /// <summary>The statement that marks the open transaction of a watched connection. It returns one row.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="liftsTimeouts">Whether it also lifts the <see cref="ServerTimeouts"/>.</param>
    internal static NpgsqlBatchCommand Mark(this NpgsqlConnection connection, bool liftsTimeouts = false) =>
        s_work.TryGetValue(connection, out var work) ? Mark(work.Schema, work.Ticket, liftsTimeouts)
        : throw new InvalidOperationException("The connection is not watched, so nobody would show that its transaction is alive.");

    internal static NpgsqlBatchCommand Mark(string schema, int ticket, bool liftsTimeouts) => new(liftsTimeouts ? s_liftingMark : s_mark)
    {
        Parameters = { new NpgsqlParameter<string> { TypedValue = schema }, new NpgsqlParameter<int> { TypedValue = ticket } },
    };

    /// <summary>Makes the commits on a watched connection give new objects to the <see cref="SharedOwner"/>.</summary>
    internal static void ExpectObjects(this NpgsqlConnection connection)
    {
        if (s_work.TryGetValue(connection, out var work))
            work.HandsOver = true;
    }

    /// <summary>The statement that precedes a commit; null if none is needed.</summary>
    internal static string? HandOver(this NpgsqlConnection connection) =>
        s_work.TryGetValue(connection, out var work) && work.HandsOver ? SharedOwner.HandOver(work.Schema) : null;

    /// <summary>Ends a batch with the commit of its transaction.</summary>
    internal static void AddCommit(this NpgsqlBatch batch)
    {
        if (batch.Connection!.HandOver() is { } handOver)
            batch.BatchCommands.Add(new(handOver));
        batch.BatchCommands.Add(new("commit"));
    }

    /// <summary>Begins a marked transaction, in one round trip.</summary>
    /// <param name="connection">A watched connection.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <param name="statements">What is sent with the mark. Empty ones are left out.</param>
    /// <param name="isolation">The isolation level.</param>
    /// <param name="liftsTimeouts">Whether it runs without the <see cref="ServerTimeouts"/>.</param>
    internal static async ValueTask<MarkedTransaction> BeginMarkedAsync(this NpgsqlConnection connection,
        CancellationToken cancellationToken, string[]? statements = null, IsolationLevel isolation = IsolationLevel.ReadCommitted,
        bool liftsTimeouts = true)
    {
        var transaction = await connection.BeginTransactionAsync(isolation, cancellationToken).ConfigureAwait(false);
        try
        {
            await using var batch = new NpgsqlBatch(connection) { BatchCommands = { connection.Mark(liftsTimeouts) } };
            foreach (var statement in statements?.Where(statement => statement.Length > 0) ?? [])
                batch.BatchCommands.Add(new(statement));
            await batch.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            return new(connection, transaction);
        }
        catch
        {
            await transaction.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
