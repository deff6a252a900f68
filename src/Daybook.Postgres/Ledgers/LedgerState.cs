using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Postgres.Ledgers;

/// <summary>A row of the table <c>ledgers</c>.</summary>
/// <param name="Id">The ledger.</param>
/// <param name="Token">Random. It tells the ledger from another one that got the same id after the database lost commits.</param>
/// <param name="Metadata">What its creator recorded.</param>
/// <param name="IsClosed">Whether it was closed or fenced.</param>
/// <param name="Last">Its last entry.</param>
internal sealed record LedgerRow(LedgerId Id, Guid Token, byte[] Metadata, bool IsClosed, EntryId Last);

/// <summary>What this process knows to be durable of a ledger. Its writer and its readers share it. Thread-safe.</summary>
internal sealed class LedgerState(LedgerRow first, Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly Signal _changed = new(scheduler);
    private long _last = first.Last.Value;
    private volatile bool _isClosed = first.IsClosed;
    private volatile bool _isDeleted;
    private volatile DaybookException? _interruption;

    public LedgerId Id { get; } = first.Id;

    public Guid Token { get; } = first.Token;

    public ReadOnlyMemory<byte> Metadata { get; } = first.Metadata;

    public EntryId Last => new(Volatile.Read(ref _last));

    /// <summary>Once this is true, <see cref="Last"/> is final.</summary>
    public bool IsClosed => _isClosed;

    public bool IsDeleted => _isDeleted;

    public bool IsBehind(LedgerRow row) => row.Token != Token || row.Last > Last || (row.IsClosed && !IsClosed);

    /// <summary>Ignores what is older than the known state.</summary>
    public void Advance(EntryId last, bool isClosed)
    {
        lock (_lock)
        {
            if (_isClosed || (!isClosed && last <= Last))
                return;
            Volatile.Write(ref _last, last.Value);
            _isClosed = isClosed;
        }
        _changed.Raise();
    }

    public void MarkDeleted()
    {
        _isDeleted = true;
        _changed.Raise();
    }

    /// <summary>Fails the waits that are in progress.</summary>
    public void Interrupt(DaybookException error)
    {
        _interruption = error;
        _changed.Raise();
    }

    /// <inheritdoc cref="ILedgerReader.WaitAsync"/>
    public async ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken)
    {
        var earlier = _interruption;
        await _changed.WaitForAsync(() => IsDecided(entry) || _interruption != earlier, cancellationToken).ConfigureAwait(false);
        if (IsDeleted)
            throw LedgerErrors.NoSuchLedger(Id);
        return IsDecided(entry) ? entry <= Last : throw _interruption!;
    }

    /// <summary>Whether a wait for an entry is over.</summary>
    public bool IsDecided(EntryId entry) => IsClosed || IsDeleted || entry <= Last;
}
