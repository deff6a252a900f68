using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>On a cluster, whose ledgers are not listed when a book opens, a crash leaves no run behind.</summary>
public sealed class LooseRunTests : IAsyncLifetime
{
    private readonly BusyBook _busy = new() { Ledgers = new(new ForwardingLedgers(new MemoryLedgerStore())) };

    private Journal Journal => _busy.Owner.Journal;

    public async Task InitializeAsync()
    {
        await _busy.OpenAsync();
        await _busy.SendSamplesAsync();
        await _busy.PushOutAsync();
    }

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Fact]
    public async Task Run_that_was_written_and_never_listed_is_deleted_by_the_next_owner()
    {
        using var builder = new CommandRunBuilder(key: 1, from: default, horizon: long.MinValue, notBefore: 0);
        await builder.ReadAsync(Journal.Reader, new JournalOffset(4), Scheduler.ThreadPool, default);
        var written = await Journal.NewRunStore().WriteAsync(1, builder, default);
        await ExpectCollectedAsync(written!.Run.Layout.Ledger);
    }

    [Fact]
    public async Task Run_that_was_replaced_and_never_deleted_is_deleted_by_the_next_owner()
    {
        var last = _busy.Runs[^1];
        await Assert.ThrowsAsync<IOException>(async () => await Journal.Side.CommitAsync(
            null, (manifest, _) => new(manifest with { Commands = manifest.Commands!.Before(last.From) }), () => throw new IOException()));
        await ExpectCollectedAsync(last.Layout.Ledger);
    }

    private async Task ExpectCollectedAsync(LedgerId orphan)
    {
        Assert.Contains(orphan, await _busy.Ledgers.ListAsync().ToListAsync());
        await _busy.OpenAsync();
        Assert.DoesNotContain(orphan, await _busy.Ledgers.ListAsync().ToListAsync());

        await _busy.PushOutAsync();
        Assert.DoesNotContain(orphan, Journal.Manifest.Loose ?? []);
        await _busy.ExpectRetriesAsync();
    }
}
