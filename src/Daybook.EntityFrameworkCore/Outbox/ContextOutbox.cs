using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;

namespace Daybook.EntityFrameworkCore;

/// <summary>
/// The commands that one context has queued. Their rows are tracked entities, so they share the fate of its other changes. EF Core's
/// callbacks can nest or be skipped, so each call reads the rows' states and the transaction from the context.
/// </summary>
internal sealed class ContextOutbox(DbContext context)
{
    private readonly TrackedRows _rows = new(context);
    private OutboxTransaction? _transaction;
    private string? _lastKey;
    private bool _hasNewRows;

    /// <summary>A failed save leaves it too high. That only makes a later command encrypt its personal data synchronously.</summary>
    private int _openSaves;

    public DbContextId Lease { get; } = context.ContextId;

    /// <summary>The last transaction that was passed to <c>UseTransaction</c>.</summary>
    public Guid? Borrowed { get; set; }

    /// <summary>Null outside a transaction.</summary>
    private OutboxTransaction? Current => OutboxTransaction.IdentityIn(context) is not { } identity ? null
        : identity.Equals(_transaction?.Identity) ? _transaction
        : _transaction = new(context, Borrowed);

    public OutboxTransaction? Find(Guid transaction) => transaction.Equals(_transaction?.Identity) ? _transaction : null;

    public QueuedCommand Add(OutboxDraft draft, Type type)
    {
        var row = new QueuedRow(context, draft) { CommandType = type, Origin = Current, FollowsSave = Current is { HasSaved: true } };
        if (_openSaves > 0) // the caller may be an interceptor that runs after ours
            FillAsync(row, CancellationToken.None).GetAwaiter().GetResult();
        _rows.Add(row);
        return row.ToQueued();
    }

    public async Task BeginSaveAsync(CancellationToken cancellationToken)
    {
        _openSaves++;
        if (_rows.IsEmpty)
            return;
        foreach (var row in _rows.PrepareSave(Current))
        {
            _hasNewRows = true;
            if (row.Key is null)
                await FillAsync(row, cancellationToken).ConfigureAwait(false);
            row.PublishKey();
        }
    }

    /// <summary>Precedes each statement of a save. Only then are the connection and the transaction final.</summary>
    public async Task BeginStatementAsync(bool isAsync, CancellationToken cancellationToken)
    {
        Current?.HasSaved = true;
        if (_rows.IsEmpty || (!_hasNewRows && Current is { Written: not null }) || _rows.Unsaved() is not [var first, ..] rows)
            return;
        await ((EntityOutboxTable)first.Draft.Table).Check.RequireTableAsync(context, isAsync, cancellationToken).ConfigureAwait(false);
        var transaction = Current ?? (_transaction = new(context, null));
        rows.ForEach(row => row.NoteWriter(transaction));
        _hasNewRows = false;
    }

    public void BeginTransaction() => _rows.BeginTransaction();

    public void NoteFailedQuery() => _rows.RecordChanges();

    public void EndSave(Exception? failure)
    {
        if (failure is null)
            _openSaves--;
        _transaction?.EndSave(failure);
    }

    /// <summary>The context is disposed, or returns to its pool.</summary>
    public void End() => _rows.End();

    /// <summary>Rows that are saved together, or in one transaction, have consecutive keys.</summary>
    private async Task FillAsync(QueuedRow row, CancellationToken cancellationToken)
    {
        var key = row.Draft.KeyAfter(Current is { Written: not null } || _rows.HasUnsavedKey() ? _lastKey : null);
        await row.FillAsync(key, cancellationToken).ConfigureAwait(false);
        (_lastKey, _hasNewRows) = (key, true);
    }
}
