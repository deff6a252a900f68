using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Xunit.Abstractions;

namespace Daybook.Core.Tests.AsOf;

/// <summary>How many store reads a state as of a time takes on a book that was just opened. Each record has an entry to itself.</summary>
[Slow]
public sealed class AsOfCostTests(ITestOutputHelper output)
{
    private const int MostReads = 50;

    private static readonly string s_wallet = DatedBook.KeysIn(0).First();
    private static readonly string s_payer = DatedBook.KeysIn(1).First();

    /// <summary>A smaller limit of dirty heads gives the index as many runs as that of a larger book.</summary>
    [Theory]
    [InlineData(100_000, 0, false, 32_768)]
    [InlineData(100_000, 1, true, 2048)]
    [InlineData(2_000, 18, true, 512)]
    [InlineData(2_000, 32, false, 512)]
    public async Task State_at_any_time_takes_at_most_50_reads(int events, int others, bool byTransfer, int dirtyHeads)
    {
        await using var dated = new DatedBook
        {
            Limits = limits => limits with { BatchBytes = EntryFrame.HeaderBytes, DirtyHeads = dirtyHeads },
        };
        await WriteAsync(dated, events, others, byTransfer);
        var reads = new List<int>();
        foreach (var version in Enumerable.Range(0, 40).Select(i => 2 + (i * ((events / 40) + 1))).Concat([11, 199, events - 1, events]))
            reads.Add(await ColdReadsAsync(dated, version));
        var runs = dated.Book.OwnerOf(default).Heads.Indexer.Open.Current.All.Count;
        output.WriteLine($"{events} events, {runs} runs: median {reads.Order().ElementAt(reads.Count / 2)}, most {reads.Max()} reads");
        Assert.InRange(reads.Max(), 1, MostReads);
    }

    [Fact]
    public async Task Stream_that_is_cold_at_every_write_gets_its_snapshots_too()
    {
        await using var dated = new DatedBook();
        await dated.OpenAsync();
        await dated.FundAsync(s_wallet);
        for (var version = 3; version <= 40; version++)
        {
            await dated.OpenAsync();
            await dated.AcceptAsync(new Change(s_wallet, 1));
        }
        var look = new ReadRequest(StreamId.For("wallet", s_wallet), null);
        dated.Book.OwnerOf(default).Post(look);
        Assert.Equal(36, (await look.Task).SnapshotVersion);
    }

    private static async Task WriteAsync(DatedBook dated, int events, int others, bool byTransfer)
    {
        var neighbors = DatedBook.KeysIn(0).Skip(1).Take(others).ToArray();
        await dated.OpenAsync();
        await dated.FundAsync([s_wallet, s_payer, .. neighbors]);
        for (var version = 3; version <= events; version++)
        {
            dated.Now = DatedBook.Start.AddMinutes(version);
            await (byTransfer ? dated.AcceptAsync(new Move(s_payer, s_wallet, 1)) : dated.AcceptAsync(new Change(s_wallet, 1)));
            await Task.WhenAll(neighbors.Select(neighbor => dated.AcceptAsync(new Change(neighbor, 1))));
        }
    }

    private static async Task<int> ColdReadsAsync(DatedBook dated, int version)
    {
        await dated.OpenAsync();
        var before = dated.Store.Calls;
        var read = await dated.Book.ReadAsOfAsync<Wallet>(s_wallet, DatedBook.Start.AddMinutes(version));
        Assert.Equal((version, 1_000_000 + version - 2), (read.Version.Value, read.State!.Amount));
        return dated.Store.Calls - before;
    }
}
