using Daybook.Ledgers;
using Daybook.Memory;

namespace Daybook.Core.Tests.Engine;

/// <summary>An owner that finds an invariant violated ends, and claims nothing about its commands.</summary>
public sealed class AssertedInvariantTests
{
    [Fact]
    public async Task J4_acknowledgement_of_another_entry_leaves_the_command_in_doubt()
    {
        var ledgers = new MistakenLedgers();
        await using var book = await Books.OpenAsync(ledgers, new MemoryCoordinator(), options => options.Partitions = 1);
        await book.Send(new Open("a", 100));
        ledgers.IsMistaken = true;

        var outcome = await book.Send(new Change("a", 5));

        Assert.Contains("invariant J4", Assert.IsType<Outcome.InDoubt>(outcome).Cause, StringComparison.Ordinal);
    }

    private sealed class MistakenLedgers() : ForwardingLedgers(new MemoryLedgerStore())
    {
        public bool IsMistaken { get; set; }

        public override async ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
            new Writer(this, await base.CreateAsync(metadata, cancellationToken));
    }

    private sealed class Writer(MistakenLedgers store, ILedgerWriter inner) : ILedgerWriter
    {
        public LedgerId Id => inner.Id;

        public EntryId LastAddConfirmed => inner.LastAddConfirmed;

        public async Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry) =>
            new((await inner.AppendAsync(entry)).Value - (store.IsMistaken ? 1 : 0));

        public ValueTask CloseAsync(CancellationToken cancellationToken = default) => inner.CloseAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
