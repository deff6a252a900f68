using Daybook.Coordination;
using Daybook.Postgres.Coordination;

namespace Daybook.Postgres.Store;

/// <summary>Manages a copy of a book's database: a restored dump or snapshot, or a database created from a template.</summary>
public static class PostgresCopy
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Turns a copy of a book's database into an independent book, for example for staging.</summary>
    /// <remarks>
    /// <para>The copy gets a new id, needs Daybook 0.6.0 or later, and keeps the read models in the database. It reads the ledgers that the
    /// original has offloaded, but never deletes them. Its reactions, outlets and timers stay off until
    /// <see cref="BookAdmin.TurnOnSideEffectsAsync"/> is called. If Daybook had stopped the copy because it looked like a database
    /// failover, the copy accepts writes again.</para>
    /// <para>A fresh copy has the sessions of the original's processes, so this may wait for one lease time.</para>
    /// </remarks>
    /// <param name="options">The copy. Daybook cannot check that it is not the original.</param>
    /// <param name="cancellationToken">Cancels the operation. Call the method again to finish it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.AlreadyInUse"/>: the book is running.
    /// <see cref="ErrorCode.InvalidArgument"/>: there is no book. After any other error, call it again.</exception>
    public static Task SeparateAsync(PostgresOptions options, CancellationToken cancellationToken = default) =>
        SeparateAsync(options, static _ => Task.CompletedTask, cancellationToken);

    /// <summary>Declares that a copy of a book's database replaces its original. A book with reactions, outlets, timers or an outbox does
    /// not start in a copy until you call this or <see cref="SeparateAsync(PostgresOptions, CancellationToken)"/>.</summary>
    /// <remarks>Do not call it at every start: every copy would then repeat the side effects of its original.</remarks>
    /// <param name="options">The database. The original must never run again.</param>
    /// <param name="cancellationToken">Cancels the operation. It can be repeated.</param>
    /// <exception cref="DaybookException">There is no book, or the server cannot be written to.</exception>
    public static Task AdoptAsync(PostgresOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return PostgresFailover.AdoptCopyAsync(options, cancellationToken);
    }

    /// <summary>Separates a copy, with a look at its records before they change.</summary>
    internal static async Task SeparateAsync(PostgresOptions options, Func<ICoordinator, Task> look, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        var unguarded = options with { MustExist = true, SkipsServerChecks = true }; // a stopped book accepts no other writes
        await ExpectClosedAsync(unguarded, cancellationToken).ConfigureAwait(false);
        await using var coordinator = await PostgresCoordinator.OpenAsync(unguarded, cancellationToken).ConfigureAwait(false);
        await look(coordinator).ConfigureAwait(false);
        await BookSeparation.RunAsync(
            coordinator, _ => PostgresFailover.StartNewHistoryAsync(options, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Watches the sessions until all have expired, or one is renewed. Their times may come from another server's clock, so the
    /// wait is limited here too.</summary>
    private static async Task ExpectClosedAsync(PostgresOptions options, CancellationToken cancellationToken)
    {
        await using var database = await StoreDatabase.OpenAsync(options, cancellationToken).ConfigureAwait(false);
        var (first, started) = (await ReadSessionsAsync(database, cancellationToken).ConfigureAwait(false), options.Time.GetTimestamp());
        for (var live = first; live.Exists(session => session.LeaseTime > options.Time.GetElapsedTime(started));)
        {
            await options.Scheduler.DelayAsync(s_interval, options.Time, cancellationToken).ConfigureAwait(false);
            live = await ReadSessionsAsync(database, cancellationToken).ConfigureAwait(false);
            if (live.Except(first).FirstOrDefault() is { } renewed)
                throw new DaybookException(ErrorCode.AlreadyInUse,
                    $"The book in {database} is running: {RunningProcess.Parse(renewed.Holder).Name} uses it. Nothing was changed. Check " +
                    "that this is the copy, and stop its processes.");
        }
    }

    private static Task<List<Session>> ReadSessionsAsync(StoreDatabase database, CancellationToken cancellationToken) => database.ReadAsync(
        $"select id, beat, holder, lease_time from {database.Schema}.sessions where renewed_at + lease_time > now()",
        row => new Session(row.GetGuid(0), row.GetInt64(1), row.GetString(2), row.GetFieldValue<TimeSpan>(3)), cancellationToken);

    private sealed record Session(Guid Id, long Beat, string Holder, TimeSpan LeaseTime);
}
