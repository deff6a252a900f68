using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Memory;

namespace Daybook.Tiering.Tests.Timers;

/// <summary>Timers are recovered from the book alone, whatever was deleted and however the book was copied.</summary>
[Slow]
public sealed class CarriedTimerTests : IAsyncLifetime
{
    private readonly Drips _drips = new();
    private readonly MemoryUnderStore _backups = new();

    public async Task InitializeAsync()
    {
        await _drips.OpenAsync();
        await _drips.SetAsync();
    }

    public Task DisposeAsync() => _drips.DisposeAsync().AsTask();

    [Fact]
    public async Task Pending_timers_outlive_two_truncations_and_the_sink_in_one_ledger_a_partition()
    {
        await _drips.TruncateAsync();
        await _drips.OpenAsync();
        await _drips.TruncateAsync();
        var storage = _drips.Book.Storage.Value!;
        var stored = (await FoundLedger.AllAsync(storage.Ledgers, default)).Where(each => each.Origin?.Purpose == LedgerPurpose.Timers);
        var named = await storage.ReadJournalsAsync(default).Select(journal => journal.Reader.Manifest.Timers!.Ledger).ToListAsync();
        Assert.Equal(named.OfType<LedgerId>().ToHashSet(), stored.Select(each => each.Id).ToHashSet());
        await _drips.OpenAsync();
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
        await _drips.OpenAsync();
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
    }

    [Fact]
    public async Task Carried_timer_can_be_cancelled_and_replaced()
    {
        await _drips.TruncateAsync();
        await _drips.SendAsync(new Dry("pending"), new Drip("replaced", 1000, _drips.Tomorrow));
        await _drips.OpenAsync();
        Assert.Equal("pending 1, replaced 1001, cancelled 1, ended 11", await _drips.FireAsync());
    }

    [Fact]
    public async Task Sink_from_before_the_cut_does_not_bring_a_cancelled_timer_back()
    {
        var stale = _drips.Sink;
        await _drips.OpenAsync();
        await _drips.SendAsync(new Dry("pending"));
        await _drips.TruncateAsync();
        await _drips.OpenAsync(sink: stale);
        Assert.Equal("pending 1, replaced 101, cancelled 1, ended 11", await _drips.FireAsync());
    }

    [Fact]
    public async Task Program_without_timers_carries_and_reports_them()
    {
        var sink = _drips.Sink;
        await _drips.OpenAsync(() => _drips.Place());
        await _drips.SendAsync(new Dry("replaced"));
        await _drips.TruncateAsync();
        await _drips.OpenAsync(() => _drips.Place());
        Assert.Contains("'drip' of 'jar/pending'", Assert.Single(await _drips.ParkedAsync(1)).Error, StringComparison.Ordinal);
        await _drips.OpenAsync(sink: sink);
        Assert.Equal("pending 11, replaced 1, cancelled 1, ended 11", await _drips.FireAsync());
        await _drips.TruncateAsync(); // nothing is parked behind the first cut
    }

    [Fact]
    public async Task Program_without_timers_does_not_truncate_a_failed_one()
    {
        await _drips.SendAsync(new Tilt("cancelled"));
        await _drips.ParkedAsync(1);
        await _drips.OpenAsync(() => _drips.Place());
        var refused = await Assert.ThrowsAsync<DaybookException>(_drips.TruncateAsync);
        Assert.Contains("failed timer", refused.Message, StringComparison.Ordinal);
        await _drips.SendAsync(new Fill("cancelled", 5));
        await _drips.OpenAsync();
        await _drips.Book.IdleAsync();
        Assert.Equal(0, await _drips.AmountOfAsync("cancelled"));
    }

    [Fact]
    public async Task Retention_by_a_program_without_timers_keeps_them()
    {
        await _drips.SendAsync(new Fill("pending", 0));
        await _drips.OpenAsync(() => _drips.Place().WithRetention(retention => retention.Category<Jar>(Retention.Last(1))));
        await _drips.SendAsync(new Fill("pending", 0));
        await _drips.Book.Expiry!.WorkAsync(rests: false, default);
        var expired = await Assert.ThrowsAsync<DaybookException>(
            async () => await _drips.Book.Streams.ReadAsync(new StreamId("jar/pending")).ToListAsync());
        Assert.Equal(ErrorCode.Truncated, expired.Code);
        await _drips.OpenAsync();
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restored_book_and_clone_have_them(bool isClone)
    {
        await _drips.TruncateAsync();
        await _drips.Book.BackUpAsync(_backups);
        Assert.Empty(await new BackupPlace(_backups).VerifyAsync());
        await _drips.Place("copy").RestoreAsync(_backups, new() { SharesLedgers = isClone, SideEffectsOff = false });
        await _drips.OpenAsync(() => isClone
            ? _drips.Place("copy").AddTimers().WithTiers(tiers => tiers.Offload(_backups))
            : _drips.Place("copy").AddTimers());
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
    }

    [Fact]
    public async Task Book_restored_to_before_a_cancellation_has_that_timer()
    {
        await _drips.TruncateAsync();
        var before = await _drips.Book.Streams.HeadAsync();
        await _drips.SendAsync(new Dry("pending"));
        await _drips.Book.BackUpAsync(_backups);
        await _drips.Place("copy").RestoreAsync(_backups, new() { Position = before, SideEffectsOff = false });
        await _drips.OpenAsync(() => _drips.Place("copy").AddTimers());
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
    }

    [Fact]
    public async Task Repaired_book_has_them()
    {
        await _drips.TruncateAsync();
        await _drips.SendAsync(new Dry("replaced"));
        await _drips.RepairAsync();
        await _drips.OpenAsync();
        Assert.Equal("pending 11, replaced 1, cancelled 1, ended 11", await _drips.FireAsync());
    }

    [Fact]
    public async Task Promoted_book_has_them()
    {
        await _drips.TruncateAsync();
        await _drips.Book.PromoteAsync(_drips.Place("copy"));
        await _drips.OpenAsync(() => _drips.Place("copy").AddTimers());
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
    }

    [Fact]
    public async Task Book_that_is_repartitioned_twice_has_each_in_the_partition_of_its_aggregate()
    {
        await _drips.SendAsync(new Drip("cancelled", 10, _drips.Tomorrow), new Drip("ended", 10, _drips.Tomorrow));
        await _drips.TruncateAsync();
        await _drips.SendAsync(new Dry("cancelled"));
        await _drips.Book.RepartitionAsync(_drips.Place("five"), 5);
        await _drips.OpenAsync(() => _drips.Place("five", 5).AddTimers());
        await _drips.SendAsync(new Dry("ended"));
        await _drips.Book.RepartitionAsync(_drips.Place("one"), 1);
        await _drips.OpenAsync(() => _drips.Place("one", 1).AddTimers());
        await _drips.TruncateAsync();
        await _drips.OpenAsync(() => _drips.Place("one", 1).AddTimers());
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
    }

    [Fact]
    [Soak]
    public async Task Many_timers_are_carried_and_refilled_in_batches()
    {
        var jars = Enumerable.Range(0, 12_000).Select(i => $"{i}").ToArray();
        foreach (var some in jars.Chunk(1000))
            await Task.WhenAll(some.Select(jar => _drips.SendAsync(new Fill(jar, 1), new Drip(jar, 10, _drips.Tomorrow))));
        await _drips.TruncateAsync();
        await _drips.OpenAsync();
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
        foreach (var jar in jars)
            Assert.Equal(11, await _drips.AmountOfAsync(jar));
    }
}
