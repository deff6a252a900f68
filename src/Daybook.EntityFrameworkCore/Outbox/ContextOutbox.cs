using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;

namespace Daybook.EntityFrameworkCore;

/// <summary>The commands that one context has queued. Their rows are tracked entities, so they share the fate of its other changes.
/// </summary>
internal sealed class ContextOutbox(DbContext context)
{
    private readonly List<Queued> _tracked = [];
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
        if (_transaction?.IsCurrent() != true)
        {
            // The rows of a failed save keep their keys, and later ones follow them.
            (_transaction, _lastKey) = (null, _tracked.Exists(each => each.Draft.Key is not null) ? _lastKey : null);
        }
        foreach (var queued in _tracked)
            await FillAsync(queued, cancellationToken).ConfigureAwait(false);
        _isSaving = true;
    }

    public void EndSave(Exception? failure)
    {
        _isSaving = false;
        _transaction?.EndSave(failure);
    }

    public void EndCommit(Guid transaction, Exception? failure)
    {
        if (_transaction?.Id == transaction)
            _transaction.End(failure);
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

        /// <summary>Until it is filled, the database rejects it.</summary>
        public Dictionary<string, object> Row { get; } = [];

        /// <summary>The last transaction that has tried to save it.</summary>
        public OutboxTransaction? Transaction { get; set; }
    }
}
