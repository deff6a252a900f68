using System.Collections.Concurrent;
using System.Transactions;
using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;

namespace Daybook.EntityFrameworkCore;

/// <summary>Follows the transaction in which a context saves commands: an explicit one, an ambient one, or that of a single save.</summary>
internal sealed class OutboxTransaction
{
    private readonly ConcurrentQueue<OutboxDraft> _drafts = [];
    private readonly DbContext _context;
    private readonly DbContextId _lease;
    private readonly Transaction? _ambient;
    private readonly bool _isBorrowed;
    private volatile bool _hasEnded;

    public OutboxTransaction(DbContext context, Guid? borrowed)
    {
        (_context, _lease, Id) = (context, context.ContextId, context.Database.CurrentTransaction?.TransactionId);
        (_isBorrowed, _ambient) = (Id is not null && Id == borrowed, Id is null ? Ambient : null);
        if (_ambient is not null)
            _ambient.TransactionCompleted += (_, e) =>
                End(e.Transaction?.TransactionInformation.Status == TransactionStatus.InDoubt ? new TimeoutException() : null);
        else if (Id is null)
            context.SaveChangesFailed += OnSaveFailed; // interceptors are not told of a concurrency conflict
    }

    /// <summary>Null unless it is explicit.</summary>
    public Guid? Id { get; }

    private Transaction? Ambient => _context.Database.GetEnlistedTransaction() ?? Transaction.Current;

    public void Add(OutboxDraft draft)
    {
        draft.IsInDoubt |= _isBorrowed; // its owner ends it without telling the context
        _drafts.Enqueue(draft);
    }

    /// <summary>Whether the context's next save joins it.</summary>
    public bool IsCurrent() => !_hasEnded && (_ambient is not null ? _ambient == Ambient : Id is not null && IsOpenInContext());

    public bool HasEnded() => _hasEnded || _isBorrowed || (Id is not null && !IsOpenInContext());

    public void EndSave(Exception? failure)
    {
        if (Id is null && _ambient is null)
        {
            _context.SaveChangesFailed -= OnSaveFailed;
            End(failure);
        }
        else if (_isBorrowed)
        {
            Announce();
        }
    }

    public void End(Exception? failure)
    {
        if (failure is not null)
        {
            foreach (var draft in _drafts)
                draft.NoteFailure(failure);
        }
        _hasEnded = true;
        Announce();
    }

    private void OnSaveFailed(object? sender, SaveChangesFailedEventArgs e) => EndSave(e.Exception);

    private void Announce()
    {
        if (_drafts.TryPeek(out var first))
            first.Announce();
    }

    /// <summary>Disposing a transaction rolls it back without any event.</summary>
    private bool IsOpenInContext()
    {
        try
        {
            return _context.ContextId == _lease && _context.Database.CurrentTransaction?.TransactionId == Id;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }
}
