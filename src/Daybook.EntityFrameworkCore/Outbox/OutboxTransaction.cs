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
    private volatile bool _hasEnded, _hasCommitted;

    public OutboxTransaction(DbContext context, Guid? borrowed)
    {
        (_context, _lease, Id) = (context, context.ContextId, context.Database.CurrentTransaction?.TransactionId);
        (_isBorrowed, _ambient) = (Id is not null && Id == borrowed, Id is null ? Ambient : null);
        if (_ambient is not null)
            _ambient.TransactionCompleted += (_, e) => EndAmbient(e.Transaction?.TransactionInformation.Status);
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

    /// <summary>Whether it spanned saves, and has ended without a commit that is known to have succeeded.</summary>
    public bool MayHaveUndoneSaves() => !_isBorrowed && (Id is not null || _ambient is not null) && HasEnded() && !_hasCommitted;

    public void EndSave(Exception? failure)
    {
        if (Id is null && _ambient is null)
            End(failure);
        else if (_isBorrowed)
            Announce();
    }

    public void End(Exception? failure) => End(failure, hasCommitted: failure is null);

    private void EndAmbient(TransactionStatus? status) =>
        End(status == TransactionStatus.InDoubt ? new TimeoutException() : null, status == TransactionStatus.Committed);

    private void End(Exception? failure, bool hasCommitted)
    {
        foreach (var draft in _drafts)
        {
            draft.HasCommitted |= hasCommitted;
            if (failure is not null)
                draft.NoteFailure(failure);
        }
        _hasCommitted = hasCommitted;
        _hasEnded = true;
        Announce();
    }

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
