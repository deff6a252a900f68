using System.Runtime.CompilerServices;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Testing.Clusters;

/// <summary>A ledger store behind a link that can fail.</summary>
internal sealed class LinkedLedgers(ILedgerStore store, SimulatedLink link, Scheduler process) : ILedgerStore
{
    public int MaxEntryBytes => store.MaxEntryBytes;

    public bool OrdersAcrossLedgers => false;

    public async ValueTask<ILedgerWriter> CreateAsync(
        ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) => new Writer(
        await link.ForWrite().CallAsync(process, () => store.CreateAsync(metadata, cancellationToken), cancellationToken)
            .ConfigureAwait(false),
        link, process);

    public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        ReadAsync(() => store.OpenAsync(ledger, cancellationToken), cancellationToken);

    public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        ReadAsync(() => store.RecoverAsync(ledger, cancellationToken), cancellationToken);

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        link.ForWrite().CallAsync(process, () => store.DeleteAsync(ledger, cancellationToken), cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => store.ListAsync(cancellationToken);

    private async ValueTask<ILedgerReader> ReadAsync(Func<ValueTask<ILedgerReader>> open, CancellationToken cancellationToken) =>
        new Reader(await link.CallAsync(process, open, cancellationToken).ConfigureAwait(false), link, process);

    private sealed class Writer(ILedgerWriter writer, SimulatedLink link, Scheduler process) : ILedgerWriter
    {
        private readonly AsyncLock _acknowledging = new(process);
        private bool _hasFailed;

        public LedgerId Id => writer.Id;

        public EntryId LastAddConfirmed => writer.LastAddConfirmed;

        /// <summary>Nothing is written or acknowledged after an append that was dropped (invariant L14).</summary>
        public async Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry)
        {
            _hasFailed |= link.Fault.HasFlag(LinkFault.Outgoing) || link.RefusesWrites;
            var delay = link.Delay?.Invoke(process, default) ?? Task.CompletedTask;
            var written = _hasFailed ? default : await writer.AppendAsync(entry).ConfigureAwait(false);
            using (await _acknowledging.EnterAsync().ConfigureAwait(false))
                await delay.ConfigureAwait(false);
            _hasFailed |= link.Fault.HasFlag(LinkFault.Incoming);
            if (!_hasFailed)
                return written;
            await link.PassAsync(LinkFault.Both, process, default).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new InDoubtException(ErrorCode.StoreFailed, "An append got no response.");
        }

        public ValueTask CloseAsync(CancellationToken cancellationToken = default) =>
            link.CallAsync(process, () => writer.CloseAsync(cancellationToken), cancellationToken);

        public ValueTask DisposeAsync() => writer.DisposeAsync();
    }

    private sealed class Reader(ILedgerReader reader, SimulatedLink link, Scheduler process) : ForwardingLedgerReader(reader)
    {
        public override async ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default)
        {
            await PassAsync(cancellationToken).ConfigureAwait(false);
            return await base.ReadAsync(entry, cancellationToken).ConfigureAwait(false);
        }

        public override async IAsyncEnumerable<LedgerEntry> ReadAsync(
            EntryId first, EntryId last, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            await PassAsync(cancellationToken).ConfigureAwait(false);
            await foreach (var entry in base.ReadAsync(first, last, cancellationToken).ConfigureAwait(false))
                yield return entry;
        }

        private ValueTask PassAsync(CancellationToken cancellationToken) => link.ReadError is { } code && !Metadata.IsEmpty
            ? throw new DaybookException(code, "The entries cannot be read.")
            : link.PassAsync(LinkFault.Both, process, cancellationToken);
    }
}
