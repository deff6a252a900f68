using System.Transactions;
using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;

namespace Daybook.EntityFrameworkCore;

/// <summary>
/// A transaction of a context: an explicit one, an ambient one, or a single statement. It explains why a command has neither a row
/// nor an outcome, and wakes the relay. A commit is in doubt from its start, so a skipped callback never makes it look rolled back.
/// </summary>
internal sealed class OutboxTransaction
{
    private readonly DbContext _context;
    private readonly DbContextId _lease;
    private readonly bool _isBorrowed;
    private volatile bool _hasEnded, _hasCommitted, _isInDoubt;

    public OutboxTransaction(DbContext context, Guid? borrowed)
    {
        (_context, _lease, Identity) = (context, context.ContextId, IdentityIn(context));
        _isBorrowed = Identity is Guid id && id == borrowed; // its owner ends it without telling the context
        _isInDoubt = _isBorrowed || Identity is null;
        Carried = new(Identity as Transaction);
        if (Identity is Transaction ambient)
            ambient.TransactionCompleted += (_, e) => End(e.Transaction?.TransactionInformation.Status);
    }

    /// <summary>The id of an explicit transaction, an ambient transaction, or null for a single statement.</summary>
    public object? Identity { get; }

    /// <summary>One of the commands that it has written.</summary>
    public OutboxDraft? Written { get; set; }

    /// <summary>Whether a save has written anything in it.</summary>
    public bool HasSaved { get; set; }

    public CarriedCommands Carried { get; }

    public bool IsBorrowed => _isBorrowed;

    public bool HasCommitted => _hasCommitted;

    public bool IsInDoubt => _isInDoubt;

    public bool HasEnded => _hasEnded || _isBorrowed || Identity is null || (Identity is Guid && !IsOpenInContext());

    /// <summary>Whether it has ended without a commit that is known to have succeeded.</summary>
    public bool MayHaveRolledBack => !_isBorrowed && HasEnded && !_hasCommitted;

    public static object? IdentityIn(DbContext context) =>
        (object?)context.Database.CurrentTransaction?.TransactionId ?? context.Database.GetEnlistedTransaction() ?? Transaction.Current;

    public void BeginCommit()
    {
        if (Carried.FindError() is { } error)
            throw error;
        _isInDoubt = true;
    }

    public void EndCommit(Exception? failure) => End(failure is null ? TransactionStatus.Committed
        : OutboxDraft.MayHaveCommitted(failure) ? TransactionStatus.InDoubt
        : TransactionStatus.Aborted);

    public void EndSave(Exception? failure)
    {
        if (Identity is null)
            EndCommit(failure);
        else if (_isBorrowed)
            Written?.Announce();
    }

    private void End(TransactionStatus? status)
    {
        if (_hasEnded)
            return;
        (_hasCommitted, _isInDoubt) = (status == TransactionStatus.Committed, status is TransactionStatus.InDoubt or null);
        _hasEnded = true;
        Written?.Announce();
    }

    /// <summary>Disposing a transaction rolls it back without any event.</summary>
    private bool IsOpenInContext()
    {
        try
        {
            return _context.ContextId == _lease && Equals(_context.Database.CurrentTransaction?.TransactionId, Identity);
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }
}
