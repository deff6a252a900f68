using Daybook.Ledgers;

namespace Daybook.Testing.Faults;

/// <summary>What a recovery that forgot to fence hands out: the ledger ends where it ended at that moment,
/// while its writer goes on.</summary>
internal sealed class FrozenLedgerReader(ILedgerReader inner) : ForwardingLedgerReader(inner)
{
    public override bool IsClosed => true;

    public override EntryId LastAddConfirmed { get; } = inner.LastAddConfirmed;

    public override ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default) =>
        entry > LastAddConfirmed
            ? ValueTask.FromException<LedgerEntry>(LedgerErrors.NoSuchEntry(Id, entry, LastAddConfirmed))
            : base.ReadAsync(entry, cancellationToken);

    public override IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last, CancellationToken cancellationToken = default) =>
        base.ReadAsync(first, last < LastAddConfirmed ? last : LastAddConfirmed, cancellationToken);

    public override ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) =>
        ValueTask.FromResult(entry <= LastAddConfirmed);
}
