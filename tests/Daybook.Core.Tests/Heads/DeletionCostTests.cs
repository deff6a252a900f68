using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using static Daybook.Core.Tests.Heads.PagedBook;

namespace Daybook.Core.Tests.Heads;

/// <summary>Deleting events from a book with many streams costs what is deleted.</summary>
public sealed class DeletionCostTests
{
    private const int Wallets = 2500;

    private readonly PagedBook _book = new();

    [Fact]
    public async Task Truncation_writes_snapshots_only_for_the_streams_in_the_cut()
    {
        await using var book = await _book.OpenAsync();
        await FillAsync(book, 1, Wallets);

        var (first, firstSnapshots) = await TruncateAsync(book, 500);
        var (second, secondSnapshots) = await TruncateAsync(book, 1000);
        Assert.InRange(first, 1, second - 1);
        Assert.Equal((first, second - first), (firstSnapshots, secondSnapshots));

        await FillAsync(book, Wallets + 1, 1500);
        Assert.True((await TruncateAsync(book, Wallets + second)).Start > Wallets, "The first snapshots were not in the cut.");
        await ExpectLoadableAsync(Wallets + 1500);
    }

    [Fact]
    public async Task All_streams_count_as_cut_if_the_records_cannot_be_read()
    {
        await using (var book = await _book.OpenAsync())
            await FillAsync(book, 1, 900);
        var (ledgers, visited) = ((await _book.ManifestAsync()).Ledgers, new HashSet<string>());
        await _book.Stored.DeleteAsync(ledgers[0].Stored);

        await using var again = await _book.OpenAsync();
        await new CutStreams(again.OwnerOf(default), streams =>
        {
            visited.UnionWith(streams.Select(stream => stream.Name));
            return default;
        }).VisitAsync(ledgers[1].First, default);

        Assert.Equal(900, visited.Count);
    }

    [Theory]
    [InlineData(20)]
    [InlineData(100_000)]
    public async Task Restore_finds_the_one_snapshot_that_it_would_lack_with_any_memory(int mostStreams)
    {
        await using var book = await _book.Builder().WithRetention(keep => keep.Category<Wallet>(Retention.For(TimeSpan.FromTicks(1))))
            .OpenAsync();
        await FillAsync(book, 1, 600);
        await book.Expiry!.WorkAsync(rests: false, default);
        var (journal, end) = (book.OwnerOf(default).Journal.Reader, book.Partitions[0].Head!.Value);

        Assert.True(end.Value > 800, "Too few streams have expired.");
        Assert.True(await new ExpiredStates(mostStreams).AreKeptAsync(journal, end, default));
        Assert.False(await new ExpiredStates(mostStreams).AreKeptAsync(journal, end.Plus(-1), default));
    }

    [Fact]
    public void Set_of_steps_tells_neighbors_apart()
    {
        var steps = (from epoch in Enumerable.Range(1, 2) from number in Enumerable.Range(0, 200)
                     from kind in new[] { TransactionStep.Prepared, TransactionStep.Decided }
                     select (new TransactionId(default, new Epoch(epoch), number), kind)).ToList();
        var (set, added) = (new StepSet(), steps.Where((_, i) => i % 3 == 0).ToList());
        added.ForEach(set.Add);

        Assert.Equal(added, steps.Where(set.Contains));
    }

    private static async Task<(long Start, long Snapshots)> TruncateAsync(Book book, long before)
    {
        var head = book.Partitions[0].Head!.Value.Value;
        var start = await book.TruncateAsync(default, new JournalOffset(before));
        return (start.Value, book.Partitions[0].Head!.Value.Value - head);
    }

    /// <summary>Each wallet has its only event or a snapshot in the journal. A read would not show that: it uses the state in the index.
    /// </summary>
    private async Task ExpectLoadableAsync(int wallets)
    {
        var kept = (await _book.ManifestAsync()).Ledgers.Select(link => link.Id).ToHashSet();
        var stored = await StoredPartition.ReplayAsync(_book.Ledgers, _book.Records, default, default);
        var heads = await stored!.StreamsAsync("wallet/", default).Select(stream => stream.Head).ToListAsync();
        Assert.Equal(wallets, heads.Count);
        Assert.All(heads, head =>
            Assert.True(kept.Contains(head.Last.Ledger) || (!head.Snapshot.IsNone && kept.Contains(head.Snapshot.Ledger))));
    }
}
