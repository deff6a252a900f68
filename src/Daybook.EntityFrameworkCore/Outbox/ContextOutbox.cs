using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Daybook.EntityFrameworkCore;

/// <summary>The commands that one context has queued. Their rows are tracked entities, so they share the fate of its other changes.
/// </summary>
internal sealed class ContextOutbox(DbContext context)
{
    private readonly List<Queued> _tracked = [];
    private readonly HashSet<Queued> _unrepeated = []; // queued outside _strategy, and saved inside it
    private ExecutionStrategy? _strategy;
    private OutboxTransaction? _transaction;
    private string? _lastKey;
    private bool _isSaving;

    public DbContextId Lease { get; } = context.ContextId;

    /// <summary>The last transaction that was passed to <c>UseTransaction</c>.</summary>
    public Guid? Borrowed { get; set; }

    public QueuedCommand Add(OutboxDraft draft)
    {
        var (queued, rows) = (new Queued(draft), EntityOutboxTable.RowsOf(context));
        if (_isSaving) // the caller is an interceptor that runs after ours
            FillAsync(queued, CancellationToken.None).GetAwaiter().GetResult();
        rows.Add(queued.Row);
        _tracked.Add(queued);
        return draft.ToQueued(_ => new(queued.Transaction!.HasEnded()));
    }

    public async Task BeginSaveAsync(CancellationToken cancellationToken)
    {
        _tracked.RemoveAll(TryDetach);
        RequireNoneLostByRetry();
        if (_transaction?.IsCurrent() != true)
        {
            // The rows of a failed save keep their keys, and later ones follow them.
            (_transaction, _lastKey) = (null, _tracked.Exists(each => each.Draft.Key is not null) ? _lastKey : null);
        }
        foreach (var queued in _tracked)
            await FillAsync(queued, cancellationToken).ConfigureAwait(false);
        _isSaving = true;
        context.SaveChangesFailed += OnSaveFailed; // interceptors are not told of a concurrency conflict
    }

    public void EndSave(Exception? failure)
    {
        _isSaving = false;
        context.SaveChangesFailed -= OnSaveFailed;
        _transaction?.EndSave(failure);
    }

    public void EndCommit(Guid transaction, Exception? failure)
    {
        if (_transaction?.Id == transaction)
            _transaction.End(failure);
    }

    private void OnSaveFailed(object? sender, SaveChangesFailedEventArgs e) => EndSave(e.Exception);

    /// <summary>A retry does not write a row again that an earlier attempt has saved, so it would commit without the command.</summary>
    private void RequireNoneLostByRetry()
    {
        var strategy = ExecutionStrategy.Current;
        if (strategy != _strategy)
            _unrepeated.Clear();
        _strategy = strategy;
        if (strategy is not { RetriesOnFailure: true })
            return;
        if (_unrepeated.Except(_tracked).Any(each => each.Transaction?.MayHaveUndoneSaves() == true))
        {
            _unrepeated.Clear();
            throw new DaybookException(ErrorCode.InvalidArgument,
                "A command was queued before the execution strategy started, and saved in an attempt that may have rolled back. This " +
                "attempt would commit without it. Call Enqueue inside the strategy, with a CommandId that is created outside.");
        }
        _unrepeated.UnionWith(_tracked.Where(each => !each.IsInStrategy));
    }

    private bool TryDetach(Queued queued)
    {
        var entry = EntityOutboxTable.RowsOf(context).Entry(queued.Row);
        if (entry.State == EntityState.Added)
            return false;
        entry.State = EntityState.Detached;
        return true;
    }

    private async Task FillAsync(Queued queued, CancellationToken cancellationToken)
    {
        (queued.Transaction = _transaction ??= new(context, Borrowed)).Add(queued.Draft);
        if (queued.Draft.Key is not null)
            return;
        queued.Row[EntityOutboxTable.Content] = await queued.Draft.SealAsync(cancellationToken).ConfigureAwait(false);
        queued.Row[EntityOutboxTable.Key] = _lastKey = queued.Draft.Key = queued.Draft.KeyAfter(_lastKey);
    }

    private sealed class Queued(OutboxDraft draft)
    {
        public OutboxDraft Draft => draft;

        public bool IsInStrategy { get; } = ExecutionStrategy.Current is not null;

        /// <summary>Until it is filled, the database rejects it.</summary>
        public Dictionary<string, object> Row { get; } = [];

        /// <summary>The last transaction that has tried to save it.</summary>
        public OutboxTransaction? Transaction { get; set; }
    }
}
