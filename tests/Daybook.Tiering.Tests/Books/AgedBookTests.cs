using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Store;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Books;

/// <summary>Every operation on a book whose chain is longer than its manifest holds.</summary>
[Slow]
public sealed class AgedBookTests
{
    private const int Runs = 520;

    [Fact]
    public async Task Book_with_a_full_manifest_opens_and_so_does_its_restored_backup()
    {
        const int runs = AgedBook.MostInOneRecord;
        var (stuck, restored, under) = (await new AgedBook().AgeAsync(runs), new AgedBook(), new MemoryUnderStore());
        Assert.InRange(CoordinationKey.MaxValueBytes - (await stuck.Coordinator.ReadAsync(AgedBook.Key))!.Value.Length, 0, 24);
        await new BookBackup(stuck.Ledgers, stuck.Coordinator, _ => null, Scheduler.ThreadPool, TimeProvider.System)
            .RunAsync(under, default);
        await restored.Builder().RestoreAsync(under);
        await AgedBook.ExpectAsync(restored.Builder(), runs);
        await AgedBook.ExpectAsync(stuck.Builder(), runs);
        await AgedBook.ExpectAsync(stuck.Builder(), runs + 1);
    }

    [Fact]
    public async Task Opening_opens_few_ledgers_and_reads_no_page()
    {
        var aged = await new AgedBook().AgeAsync(Tier.Size(3000, 100_000));
        var withoutRuns = aged.Builder().Configure(o => o.CommandRetention = TimeSpan.Zero); // their filters load in the background
        await (await withoutRuns.OpenAsync()).DisposeAsync(); // replays everything, once
        foreach (var page in await aged.Coordinator.ListAsync(BookKeys.ChainPages))
            await DeleteAsync(aged, page);
        var counted = new CountedLedgers(aged.Ledgers);
        await using var book = await new AgedBook { Ledgers = counted, Coordinator = aged.Coordinator }.Builder().OpenAsync();
        Assert.InRange(counted.Opened, 1, 5);
    }

    [Fact, Soak]
    public async Task Book_in_a_folder_goes_on_after_100_000_runs()
    {
        using var books = new JarBooks();
        await using (var ledgers = await EmbeddedLedgerStore.OpenAsync(books.Folder["book/ledgers"]))
        await using (var coordinator = await LocalCoordinator.OpenAsync(books.Folder["book/coordination"]))
            await new AgedBook { Ledgers = ledgers, Coordinator = coordinator }.AgeAsync(100_000);
        for (var run = 0; run < 3; run++)
            await AgedBook.ExpectAsync(books.Book().Configure(o => o.Partitions = 1), 100_000 + run);
    }

    [Fact]
    public async Task Backup_restored_at_an_earlier_position_has_the_events_up_to_there()
    {
        var (aged, restored, under) = (await new AgedBook().AgeAsync(Runs), new AgedBook(), new MemoryUnderStore());
        await using var book = await aged.Builder().OpenAsync();
        await book.BackUpAsync(under);
        var hundredth = await book.Streams.ReadAllAsync().ElementAtAsync(99);
        await restored.Builder().RestoreAsync(under, new() { Position = hundredth.Checkpoint });
        await AgedBook.ExpectAsync(restored.Builder(), 100);
    }

    [Theory, InlineData(1), InlineData(2)]
    public async Task Promoted_or_repartitioned_book_has_all_events(int partitions)
    {
        var (aged, moved) = (await new AgedBook().AgeAsync(Runs), new AgedBook());
        await using (var book = await aged.Builder().OpenAsync())
            await (partitions == 1 ? book.PromoteAsync(moved.Builder()) : book.RepartitionAsync(moved.Builder(partitions), partitions));
        await AgedBook.ExpectAsync(moved.Builder(partitions), Runs);
    }

    [Fact]
    public async Task Truncation_removes_ledgers_and_pages()
    {
        var aged = await new AgedBook().AgeAsync(1900);
        await using (var book = await aged.Builder().OpenAsync())
            Assert.Equal(900, (await book.TruncateAsync(default, new JournalOffset(long.MaxValue))).Value);
        Assert.Equal(900, await aged.Ledgers.ListAsync().Select(ledger => ledger.Value).MinAsync());
        Assert.Equal(3, (await aged.Coordinator.ListAsync(BookKeys.ChainPages)).Count);
        await using var again = await aged.Builder().OpenAsync();
        Assert.Equal(1900, (await again.ReadAsync<Jar>("a")).State!.Amount);
    }

    [Fact]
    public async Task Retention_and_offloading_reach_the_oldest_ledger()
    {
        var (aged, under, tiers) = (await new AgedBook().AgeAsync(Runs), new MemoryUnderStore(), (TieredLedgerStore?)null);
        var builder = aged.Builder().WithRetention(r => r.Category<Jar>(Retention.Last(Runs - 3)))
            .WithTiers(t => t.Offload(under, after: TimeSpan.Zero));
        var open = builder.Setup.Tiers!;
        builder.Setup.UseTiers((a, b, c, d, e, f) => tiers = (TieredLedgerStore)open(a, b, c, d, e, f));
        await using var book = await builder.OpenAsync();
        await book.Expiry!.WorkAsync(rests: false, default);
        await tiers!.OffloadAsync();
        var links = (await new ManifestRecord(aged.Coordinator, AgedBook.Key).ReadWholeAsync(default))!.Ledgers;
        Assert.All(links.Take(3), link => Assert.NotNull(link.Rewritten));
        var expired = await Assert.ThrowsAsync<DaybookException>(async () => await book.Streams.ReadAsync(AgedBook.Stream).FirstAsync());
        Assert.Equal(ErrorCode.Truncated, expired.Code);
        Assert.False(await tiers.Offload.IsKeptAsync(links[0].Stored, default));
        Assert.Equal(4, (await book.Streams.ReadAsync(AgedBook.Stream, new StreamVersion(4)).FirstAsync()).Version.Value);
    }

    [Fact]
    public async Task Opening_names_a_lost_ledger_that_only_a_page_lists()
    {
        var aged = await new AgedBook().AgeAsync(Runs);
        await (await aged.Builder().OpenAsync()).DisposeAsync();
        await aged.Ledgers.DeleteAsync(new LedgerId(5));
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await aged.Builder().OpenAsync());
        Assert.Contains("names ledger 5, which does not exist", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_finds_a_lost_page_and_repair_rebuilds_it()
    {
        var (aged, lines) = (await new AgedBook().AgeAsync(Runs), new List<string>());
        await (await aged.Builder().OpenAsync()).DisposeAsync();
        await DeleteAsync(aged, Assert.Single(await aged.Coordinator.ListAsync(BookKeys.ChainPages)));
        Assert.False(await new ManifestRepair(aged.Ledgers, aged.Coordinator, lines.Add).RunAsync(apply: false, default));
        Assert.Contains("older ledgers of the manifest 'journals/0' is lost", lines[0], StringComparison.Ordinal);
        Assert.True(await new ManifestRepair(aged.Ledgers, aged.Coordinator, lines.Add).RunAsync(apply: true, default));
        await AgedBook.ExpectAsync(aged.Builder(), Runs);
    }

    private static async Task DeleteAsync(AgedBook aged, string key) =>
        await aged.Coordinator.DeleteAsync(key, (await aged.Coordinator.ReadAsync(key))!.Version);
}
