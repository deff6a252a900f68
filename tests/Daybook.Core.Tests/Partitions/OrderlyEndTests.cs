using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Partitions;

/// <summary>An owner that ends in order leaves a closed ledger, which the next one need not recover.</summary>
public sealed class OrderlyEndTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Fact]
    public async Task Ledger_of_an_owner_that_stops_is_closed()
    {
        await using (var book = await Books.OpenAsync(_ledgers, _records, o => o.Partitions = 1))
            await book.Send(new Open("a", 100));
        Assert.True(await IsLastClosedAsync());
    }

    [Fact]
    public async Task Ledger_that_cannot_be_closed_is_recovered_by_the_next_owner()
    {
        var stuck = new FaultyLedgerStore(_ledgers);
        var book = await Books.OpenAsync(stuck, _records, o => o.Partitions = 1);
        await book.Send(new Open("a", 100));
        stuck.HoldAcknowledgements();
        var pending = book.Send(new Change("a", 7)).AsTask();
        await stuck.WhenHeldAsync(1);
        await book.DisposeAsync();
        Assert.IsType<Outcome.InDoubt>(await pending);
        Assert.False(await IsLastClosedAsync());
        await using var next = await Books.OpenAsync(_ledgers, _records, o => o.Partitions = 1);
        Assert.Equal(7, await next.AmountOf("a"));
    }

    private async Task<bool> IsLastClosedAsync()
    {
        var manifest = JournalManifest.Parse("journals/0", (await _records.ReadAsync("journals/0"))!.Value.Span);
        return (await _ledgers.OpenAsync(manifest.Ledgers[^1].Id)).IsClosed;
    }
}
