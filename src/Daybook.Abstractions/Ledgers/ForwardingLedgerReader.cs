namespace Daybook.Ledgers;

/// <summary>Passes every call to another reader. A derived class overrides what it changes.</summary>
internal abstract class ForwardingLedgerReader(ILedgerReader inner) : ILedgerReader
{
    public virtual LedgerId Id => inner.Id;

    public ReadOnlyMemory<byte> Metadata => inner.Metadata;

    public virtual bool IsClosed => inner.IsClosed;

    public virtual EntryId LastAddConfirmed => inner.LastAddConfirmed;

    public virtual ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default) =>
        inner.ReadAsync(entry, cancellationToken);

    public virtual IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last, CancellationToken cancellationToken = default) =>
        inner.ReadAsync(first, last, cancellationToken);

    public virtual ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) =>
        inner.WaitAsync(entry, cancellationToken);
}
