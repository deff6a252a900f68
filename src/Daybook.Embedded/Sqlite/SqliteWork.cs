using Daybook.Scheduling;

namespace Daybook.Embedded.Sqlite;

/// <summary>Something to be done in a write transaction, alone or with others. May be run again after a rollback.</summary>
internal abstract class SqliteWork
{
    private bool _hasLeftQueue;

    /// <summary>Its turn has come: from here on it cannot be cancelled. False when it was before.</summary>
    internal bool TryTake() => TryLeave();

    /// <summary>Takes it out of the queue; false when its turn has come already.</summary>
    internal bool TryCancel() => TryLeave();

    internal abstract void Execute(SqliteTransactionScope scope);

    internal abstract void Succeed();

    internal abstract void Fail(Exception error);

    private bool TryLeave() => !Interlocked.Exchange(ref _hasLeftQueue, true);
}

/// <summary>Work that gives a result, published after the commit.</summary>
internal sealed class SqliteWork<TResult>(Func<SqliteTransactionScope, TResult> execute, Scheduler scheduler) : SqliteWork
{
    private readonly Promise<TResult> _completion = new(scheduler);
    private TResult _result = default!;

    internal Task<TResult> Completion => _completion.Task;

    internal bool IsDone => _completion.IsSettled;

    internal override void Execute(SqliteTransactionScope scope) => _result = execute(scope);

    internal override void Succeed() => _completion.TrySetResult(_result);

    internal override void Fail(Exception error) => _completion.TrySetException(error);
}
