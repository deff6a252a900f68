using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Reading;

/// <summary>A truncation between the prepared record of a transaction and its commit.</summary>
public sealed class CutCommitTests
{
    private static readonly PartitionId s_participant = new(1);
    private readonly HeldMessages<DecisionMessage> _transport = new();

    [Fact]
    public async Task Reader_without_a_position_passes_over_the_commit_and_one_with_a_position_fails()
    {
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(WalletHandlers))
            .Configure(o => (o.Partitions, o.CommandWindow) = (2, 1000));
        builder.Setup.UseSeams(_ => new()
        {
            Limits = limits => limits with { LedgerBytes = 20_000, RecoveryPointEvery = 100 },
            Transport = _ => _transport,
        });
        await using var book = await builder.OpenAsync();
        var beforeCommit = await CutAsync(book);

        foreach (var streams in new[] { book.Streams, LoopbackNetwork.ClientOf(book).Streams })
        {
            Assert.InRange(await streams.ReadAllAsync().CountAsync(), 1000, int.MaxValue);
            var missed = await Assert.ThrowsAsync<DaybookException>(async () => await streams.ReadAllAsync(beforeCommit).CountAsync());
            Assert.Equal(ErrorCode.Truncated, missed.Code);
            Assert.Contains("A transaction", missed.Message, StringComparison.Ordinal);
        }
        var partial = await book.Streams.ReadTransactionsAsync().SingleAsync(transaction => !transaction.IsComplete);
        Assert.Equal(new Changed(-5), Assert.Single(partial.Events).Deserialize());
        Assert.InRange(await book.Checked.EventsAsync(default).CountAsync(), 1000, int.MaxValue);
    }

    /// <returns>A position between the cut and the commit.</returns>
    private async Task<BookPosition> CutAsync(Book book)
    {
        var (from, to, filler) = (KeyIn("wallet", default), KeyIn("wallet", s_participant), $"filler/{KeyIn("filler", s_participant)}");
        await book.Send(new Open(from, 100));
        await book.Send(new Open(to, 100));
        await book.Send(new Change(from, 10));
        Assert.IsType<Outcome.Accepted>(await book.Send(new Move(from, to, 5)));
        await ReadingBed.AppendAsync(book, filler, bytes: 25_000); // fills the ledger
        var kept = await ReadingBed.AppendAsync(book, filler);
        var position = new BookPosition(book.Storage.Value!.Id, [.. book.Partitions.Select(each => new ReadPlace(each.Head!.Value))]);
        _transport.Release();
        Assert.Equal(5, await book.AmountOf(to));
        await Task.WhenAll(Enumerable.Range(0, 1100).Select(_ => ReadingBed.AppendAsync(book, filler)));
        await Wait.UntilAsync(async () => (await book.TruncateAsync(s_participant, kept.Offset)).Value > 0, "the first ledger was cut");
        return position;
    }

    private static string KeyIn(string category, PartitionId partition) =>
        Enumerable.Range(0, 100).Select(i => $"k{i}").First(key => new PartitionMap(2).Of(StreamId.For(category, key)) == partition);
}
