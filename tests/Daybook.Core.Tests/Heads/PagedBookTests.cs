using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Scheduling;
using Daybook.Servers;
using static Daybook.Core.Tests.Heads.PagedBook;

namespace Daybook.Core.Tests.Heads;

[Slow]
public sealed class PagedBookTests
{
    private const int MostHeads = CachedStates + 3 * DirtyHeads;

    private readonly PagedBook _book = new();

    [Fact]
    public async Task Owner_keeps_a_bounded_number_of_heads_and_finds_all_after_a_restart()
    {
        await using (var book = await _book.OpenAsync())
        {
            await FillAsync(book, 1, 900);
            await ExpectAsync(book, 900);
            Assert.InRange(await HeadsInMemoryAsync(book), 1, MostHeads);
        }
        await using (var again = await _book.OpenAsync())
        {
            Assert.InRange(await HeadsInMemoryAsync(again), 0, MostHeads);
            await ExpectAsync(again, 900);
            Assert.Equal(2, Assert.IsType<Outcome.Accepted>(await again.Send(new Change("w7", 1))).Version.Value);
        }
        Assert.Null(await JournalCheck.FindViolationAsync(_book.Ledgers, _book.Records, 1, Scheduler.ThreadPool, TimeProvider.System));
    }

    [Fact]
    public async Task Lookup_that_fails_is_unavailable_and_never_a_new_stream()
    {
        await using var book = await _book.OpenAsync();
        await FillAsync(book, 1, 500);
        _book.Ledgers.ThrowFromReads = _ => new DaybookException(ErrorCode.StoreFailed, "The disk is away.");

        Func<Task>[] uses =
        [
            () => book.Send(new Open("w1", 5)).AsTask(), () => book.AmountOf("w1"),
            () => book.Streams.ReadAsync(new StreamId("wallet/w1")).ToListAsync().AsTask(),
            () => book.Streams.StreamsAsync("wallet").ToListAsync().AsTask(),
        ];
        foreach (var use in uses)
            Assert.Equal(ErrorCode.Unavailable, (await Assert.ThrowsAsync<DaybookException>(use)).Code);

        _book.Ledgers.ThrowFromReads = null;
        await ExpectAsync(book, 500);
    }

    [Fact]
    public async Task Commands_go_on_while_flushes_fail_and_their_heads_are_stored_afterwards()
    {
        await using var book = await _book.OpenAsync();
        _book.RefusesRuns = true;
        await FillAsync(book, 1, 500);
        Assert.InRange(await HeadsInMemoryAsync(book), 500, 510);

        _book.RefusesRuns = false;
        await book.OwnerOf(default).Heads.FlushAsync();

        Assert.InRange(await HeadsInMemoryAsync(book), 1, MostHeads);
        await ExpectAsync(book, 500);
    }

    [Fact]
    public async Task Lost_run_is_rebuilt_from_the_journal()
    {
        await using (var book = await _book.OpenAsync())
            await FillAsync(book, 1, 1000);
        await _book.Stored.DeleteAsync((await _book.ManifestAsync()).Heads!.Runs[0].Layout.Ledger);

        await using var again = await _book.OpenAsync();

        Assert.InRange(await HeadsInMemoryAsync(again), 0, MostHeads);
        await ExpectAsync(again, 1000);
    }

    [Fact]
    public async Task Lost_run_of_a_truncated_journal_is_an_error_that_names_the_remedy()
    {
        await using (var book = await _book.OpenAsync())
        {
            await FillAsync(book, 1, 2000);
            Assert.NotEqual(default, await book.TruncateAsync(default, book.Partitions[0].Head!.Value));
        }
        await _book.Stored.DeleteAsync((await _book.ManifestAsync()).Heads!.Runs[0].Layout.Ledger);
        var report = new List<string>();

        var error = await Assert.ThrowsAsync<DaybookException>(
            () => _book.Builder().Configure(o => o.OwnershipTimeout = Wait.Limit).OpenAsync().AsTask());

        Assert.Contains("Restore the book from a backup", error.Message, StringComparison.Ordinal);
        Assert.False(await new ManifestRepair(_book.Stored, _book.Records, report.Add).RunAsync(apply: false, default));
        Assert.Contains(report, line => line.Contains("stream heads", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Truncated_book_keeps_its_streams_when_its_manifest_is_rebuilt_from_the_ledgers()
    {
        await using (var book = await _book.OpenAsync())
        {
            await FillAsync(book, 1, 2000);
            Assert.NotEqual(default, await book.TruncateAsync(default, book.Partitions[0].Head!.Value));
        }
        var lost = (await _book.Records.ReadAsync(BookKeys.Manifest(default)))!;
        await _book.Records.DeleteAsync(lost.Key, lost.Version);

        Assert.True(await new ManifestRepair(_book.Stored, _book.Records, _ => { }).RunAsync(apply: true, default));

        await using var again = await _book.OpenAsync();
        await ExpectAsync(again, 2000);
    }

    [Fact]
    public async Task Cold_aggregate_with_a_long_history_is_loaded_without_its_events()
    {
        await using (var book = await _book.OpenAsync())
        {
            await FillAsync(book, 1001, 10);
            for (var round = 0; round < 150; round++)
                await Task.WhenAll(Enumerable.Range(1001, 10).Select(i => book.Send(new Change($"w{i}", 1)).AsTask()));
            await book.OwnerOf(default).Heads.FlushAsync();
            await FillAsync(book, 11, 300);
        }
        await using var again = await _book.OpenAsync();
        await again.OwnerOf(default).Heads.FlushAsync(); // or the replayed heads may become another run later
        await again.IdleAsync();
        var runs = (await _book.ManifestAsync()).Heads!.Runs.Select(run => run.Layout.Ledger).ToHashSet();
        var reads = new List<LedgerId>();
        _book.Ledgers.ThrowFromReads = ledger =>
        {
            lock (reads)
                reads.Add(ledger);
            return null;
        };

        Assert.Equal(150, await again.AmountOf("w1003"));

        Assert.InRange(reads.Count, 0, 2 * runs.Count); // no filter is loaded yet
        Assert.All(reads, ledger => Assert.Contains(ledger, runs));
    }

    [Fact]
    public async Task Listing_continues_with_another_owner()
    {
        await using var book = await _book.OpenAsync();
        await FillAsync(book, 1, 1500);
        var names = new List<string>();

        await foreach (var stream in book.Streams.StreamsAsync("wallet"))
        {
            if (names.Count == 0 && book.OwnerOf(default) is var owner)
            {
                owner.Stop(new DaybookException(ErrorCode.StoreFailed, "The test ends it."));
                await Wait.UntilAsync(() => book.Partitions[0].Epoch > owner.Journal.Epoch, "another owner had come");
            }
            names.Add(stream.Stream.Value);
        }

        Assert.Equal(Enumerable.Range(1, 1500).Select(i => $"wallet/w{i}").Order(StringComparer.Ordinal), names);
    }

    [Theory]
    [InlineData(384, 75_497, 8_000, 12_000)]
    [InlineData(96, 18_874, 1_500, 5_000)]
    [InlineData(16_000, 250_000, 500_000, 700_000)]
    public void Defaults_follow_the_limit_of_the_heap(int mebibytes, int window, int leastStates, int mostStates)
    {
        var shares = new MemoryShares(new DaybookOptions(), (long)mebibytes << 20).For(8);

        Assert.Equal(window, shares.CommandWindow);
        Assert.InRange(shares.CachedBytes / MemoryShares.BytesPerHead, leastStates, mostStates);
        Assert.Equal(123_456, new MemoryShares(new DaybookOptions { CachedStates = 123_456 }, (long)mebibytes << 20).For(8).CachedStates);
    }
}
