using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>SQLite has one writer, so work that waits for it shares one transaction. Work may be run again after a rollback.</summary>
internal sealed class SqliteWriteQueue
{
    private readonly SqliteDatabase _database;
    private readonly SqliteGroups<Action<SqliteTransactionScope>> _groups;

    internal SqliteWriteQueue(SqliteDatabase database, int maxGroup, Scheduler scheduler) =>
        (_database, _groups) = (database, new(RunGroup, maxGroup, scheduler));

    internal async ValueTask<TResult> RunAsync<TResult>(Func<SqliteTransactionScope, TResult> execute, CancellationToken cancellationToken)
    {
        TResult result = default!;
        await _groups.RunAsync(scope => result = execute(scope), Task.CompletedTask, cancellationToken).ConfigureAwait(false);
        return result;
    }

    internal ValueTask RunAsync(Action<SqliteTransactionScope> execute, CancellationToken cancellationToken) =>
        _groups.RunAsync(execute, Task.CompletedTask, cancellationToken);

    /// <summary>Does work together with what is queued until <paramref name="gathered"/> completes.</summary>
    internal ValueTask RunWithOthersAsync(Action<SqliteTransactionScope> execute, Task gathered, CancellationToken cancellationToken) =>
        _groups.RunAsync(execute, gathered, cancellationToken);

    /// <summary>Does work that may wait inside of its transaction, and so shares it with no other.</summary>
    internal async ValueTask<TResult> RunAloneAsync<TResult>(Func<SqliteSession, ValueTask<TResult>> execute,
        CancellationToken cancellationToken)
    {
        using var turn = await _groups.Turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var session = _database.Begin().Session;
            var result = await execute(session).ConfigureAwait(false);
            _database.Commit();
            return result;
        }
        catch (Exception error)
        {
            _database.Rollback();
            if (SqliteErrors.Within(error) is { } sqlite)
                throw SqliteErrors.From(sqlite, _database.Path);
            throw;
        }
    }

    /// <summary>Acts when no transaction is open.</summary>
    internal async ValueTask WhenIdleAsync(Action act)
    {
        using var unwatched = Job.SuspendWatch(); // it waits for a projection, and may rewrite the whole file
        using var turn = await _groups.Turn.EnterAsync().ConfigureAwait(false);
        act();
    }

    private ValueTask RunGroup(List<Action<SqliteTransactionScope>> group, CancellationToken cancellationToken)
    {
        try
        {
            var scope = _database.Begin();
            group.ForEach(execute => execute(scope));
            _database.Commit();
            return ValueTask.CompletedTask;
        }
        catch (Exception error)
        {
            _database.Rollback();
            return ValueTask.FromException(error is SqliteException sqlite ? SqliteErrors.From(sqlite, _database.Path) : error);
        }
    }
}
