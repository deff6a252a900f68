using Daybook.Core.Log;
using Daybook.Servers;
using static Daybook.Core.Tests.Summaries.SummaryBed;

namespace Daybook.Core.Tests.Summaries;

/// <summary>How summaries are built, replaced and deleted. The simulated lives cover backups, moves and retention.</summary>
public sealed class SummaryLifeTests
{
    private readonly SummaryBed _bed = new();

    [Fact]
    public async Task New_owner_reads_nothing_for_missing_summaries_at_first()
    {
        await using (var first = await _bed.OpenAsync(partitions: 1))
            await MixAsync(first, 20);
        await using var book = await _bed.OpenAsync(Tiny with { FillAfter = TimeSpan.FromDays(1) }, 1);
        _bed.Ledgers.TakeRead();

        book.OwnerOf(default).Summaries.Tick();
        await book.OwnerOf(default).Summaries.IdleAsync();

        Assert.Equal(0, _bed.Ledgers.TakeRead());
        Assert.Equal(20, await book.Streams.ReadAllAsync(filter: Refunds).CountAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Damaged_or_lost_summaries_are_scanned_past_and_built_again(bool isLost)
    {
        await using (var first = await _bed.OpenAsync(Tiny, 1))
            await MixAsync(first, 20);
        await using var book = await _bed.OpenAsync(Tiny, 1);
        await CoveredAsync(book);
        var oldest = book.OwnerOf(default).Journal.Manifest.Summaries![0].Ledger;
        if (isLost)
            await _bed.Ledgers.DeleteAsync(oldest);
        else
            _bed.Ledgers.Damaged = oldest;

        Assert.Equal(20, await book.Streams.ReadAllAsync(filter: Refunds).CountAsync());
        await CoveredAsync(book);

        Assert.DoesNotContain(oldest, await _bed.OfPurposeAsync(LedgerPurpose.Summaries));
        Assert.Contains(_bed.Log.Lines, line => line.Contains("Summaries of partition 0", StringComparison.Ordinal));
        await ExpectSkippingAsync(book, 20);
    }

    [Fact]
    public async Task Truncation_deletes_its_summaries_and_still_fails_a_reader_before_it()
    {
        await using (var first = await _bed.OpenAsync(Tiny, 1))
            await MixAsync(first, 10);
        var neverFinished = new SummaryLimits { RangeBytes = int.MaxValue, FillAfter = TimeSpan.FromDays(1) };
        var seams = new BookSeams { Limits = limits => limits with { Summaries = neverFinished, RecoveryPointEvery = 100 } };
        await using var book = await _bed.Builder(null, 1, _ => seams).Configure(options => options.CommandWindow = 1000).OpenAsync();
        var owner = book.OwnerOf(default);
        await SellAsync(book, 1500);
        Assert.NotEmpty(await _bed.OfPurposeAsync(LedgerPurpose.Summaries));

        await Wait.UntilAsync(async () => (await book.TruncateAsync(default, owner.Feed.Head)).Value > 0, "the first ledger is cut");
        owner.Summaries.Tick();
        await owner.Summaries.IdleAsync();

        Assert.Empty(await _bed.OfPurposeAsync(LedgerPurpose.Summaries));
        var failure = await Assert.ThrowsAsync<DaybookException>(async () =>
            await owner.Feed.ReadFilteredAsync(default, 10, RangeFilter.OfPrefix("other/", null), default));
        Assert.Equal(ErrorCode.Truncated, failure.Code);
    }

    [Fact]
    public async Task Summaries_of_records_that_the_store_has_lost_do_not_hide_those_that_take_their_offsets()
    {
        var sizes = Tiny with { RangeBytes = 1500 };
        await using (var first = await _bed.OpenAsync(sizes, 1))
            await SellAsync(first, 25, clients: 1);
        var earlier = await ManifestAsync();
        await using (var second = await _bed.OpenAsync(sizes, 1))
        {
            await SellAsync(second, 100, clients: 1);
            await CoveredAsync(second);
        }
        var later = await ManifestAsync();
        var record = (await _bed.Records.ReadAsync(BookKeys.Manifest(default)))!;
        await _bed.Records.UpdateAsync(record.Key, (later with { Recent = earlier.Recent }).ToBytes(), record.Version);

        await using var book = await _bed.OpenAsync(sizes, 1);
        await MixAsync(book, 12);

        Assert.Equal(12, await book.Streams.ReadAllAsync(filter: Refunds).CountAsync());
        await CoveredAsync(book);
        Assert.Equal(12, await book.Streams.ReadAllAsync(filter: Refunds).CountAsync());
    }

    [Fact]
    public void Manifest_names_few_ledgers_whatever_the_journal_and_its_gaps_and_rewrites_stay_logarithmic()
    {
        var (ledgers, random, end, written) = (new List<SummaryLedger>(), new Random(7), default(JournalOffset), 0L);
        for (var i = 0; i < 20_000; i++)
        {
            var from = end.Plus(random.Next(50) == 0 ? random.Next(1, 1000) : 0); // a crash leaves a gap
            Add(from, end = from.Plus(random.Next(1, 1000)), isHurried: i % 1000 < 100);
            if (i % 1000 >= 100 && new SummaryLayout(ledgers, default).GapBefore(end) is var (start, stop))
                Assert.True(Add(start, stop.Value - start.Value > 5000 ? start.Plus(5000) : stop, isHurried: false));
            Assert.InRange(ledgers.Count, 1, SummaryLayout.MostLedgers + 1);
        }
        Assert.InRange(written, end.Value, 40 * end.Value);

        bool Add(JournalOffset from, JournalOffset to, bool isHurried)
        {
            if (new SummaryLayout(ledgers, default).MergedWith(from, to, isHurried) is not { } merged)
                return false;
            var all = new SummaryLedger(default, merged.Select(each => each.From).Append(from).MinBy(at => at.Value),
                merged.Select(each => each.End).Append(to).MaxBy(at => at.Value));
            (ledgers, written) = ([.. SummaryLedger.ListOf([.. ledgers.Except(merged), all])!], written + all.RecordsFrom(default));
            return SummaryLedger.AreValid(ledgers);
        }
    }

    [Fact]
    public void Summaries_that_cannot_be_stored_are_dropped_from_memory_oldest_first()
    {
        var recent = new RecentSummaries(default, new() { RangeBytes = 1 });
        for (var i = 0u; i < 100_000; i++)
            recent.Offer(new JournalEntry(default, i, new EntryFrame(default, new(i), 1), new byte[EntryFrame.HeaderBytes]));

        var kept = recent.UpTo(new JournalOffset(long.MaxValue));
        Assert.InRange(kept.Count, 1, 4096);
        Assert.Equal((recent.Extent.From, 100_000), (kept[0].From, kept[^1].End.Value));
    }

    private async Task<JournalManifest> ManifestAsync() =>
        (await new ManifestRecord(_bed.Records, BookKeys.Manifest(default)).ReadWholeAsync(default))!;

    /// <summary>Also checks that the store has no other summaries than the manifest names.</summary>
    private async Task ExpectSkippingAsync(Book book, int refunds)
    {
        Assert.InRange(await _bed.ShareAsync(refunds, book.Streams.ReadAllAsync(filter: Refunds)), 0, 0.5);
        await Wait.UntilAsync(
            async () => (await _bed.OfPurposeAsync(LedgerPurpose.Summaries)).ToHashSet()
                .SetEquals((await ManifestAsync()).Summaries!.Select(each => each.Ledger)),
            "no ledger has leaked");
    }
}
