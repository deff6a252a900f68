using Daybook.Scheduling;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// SQLite has one writer: the first caller does the work of all that wait, in one transaction. When anything in it fails, the
/// transaction is rolled back and each piece of work is run by itself, so that it succeeds or fails on its own.
/// </summary>
internal sealed class SqliteWriteQueue(SqliteDatabase database, int maxGroup, Scheduler scheduler)
{
    private readonly Queue<SqliteWork> _waiting = new();
    private readonly AsyncLock _turn = new(scheduler);

    internal async ValueTask<TResult> RunAsync<TResult>(Func<SqliteTransactionScope, TResult> execute, CancellationToken cancellationToken)
    {
        var work = new SqliteWork<TResult>(execute, scheduler);
        lock (_waiting)
            _waiting.Enqueue(work);
        try
        {
            using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
            while (!work.IsDone)
                RunGroup(Take());
        }
        catch (OperationCanceledException) when (!work.TryCancel())
        {
            // Another caller has taken the work, and does it.
        }
        return await work.Completion.ConfigureAwait(false);
    }

    internal async ValueTask RunAsync(Action<SqliteTransactionScope> execute, CancellationToken cancellationToken) => await RunAsync(
        scope =>
        {
            execute(scope);
            return true;
        },
        cancellationToken).ConfigureAwait(false);

    /// <summary>Does work that may wait inside of its transaction, and so shares it with no other.</summary>
    internal async ValueTask<TResult> RunAloneAsync<TResult>(Func<SqliteSession, ValueTask<TResult>> execute,
        CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var session = database.Begin().Session;
            var result = await execute(session).ConfigureAwait(false);
            database.Commit();
            return result;
        }
        catch (Exception error)
        {
            database.Rollback();
            if (SqliteErrors.Within(error) is { } sqlite)
                throw SqliteErrors.From(sqlite, database.Path);
            throw;
        }
    }

    /// <summary>Acts when no transaction is open.</summary>
    internal async ValueTask WhenIdleAsync(Action act)
    {
        using var turn = await _turn.EnterAsync().ConfigureAwait(false);
        act();
    }

    private List<SqliteWork> Take()
    {
        var group = new List<SqliteWork>();
        lock (_waiting)
        {
            while (group.Count < maxGroup && _waiting.TryDequeue(out var work))
            {
                if (work.TryTake())
                    group.Add(work);
            }
        }
        return group;
    }

    private void RunGroup(List<SqliteWork> group)
    {
        if (TryRun(group) is not { } error)
            group.ForEach(w => w.Succeed());
        else if (group.Count == 1)
            group[0].Fail(error);
        else
            group.ForEach(w => RunGroup([w]));
    }

    private Exception? TryRun(List<SqliteWork> group)
    {
        SqliteTransactionScope? scope = null;
        try
        {
            scope = database.Begin();
            foreach (var work in group)
                work.Execute(scope);
            scope.WriteChanged();
            database.Commit();
            return null;
        }
        catch (Exception error)
        {
            database.Rollback();
            return error is SqliteException sqlite ? SqliteErrors.From(sqlite, database.Path) : error;
        }
        finally
        {
            scope?.Clear();
        }
    }
}
