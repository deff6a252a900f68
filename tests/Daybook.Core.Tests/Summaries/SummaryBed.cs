using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;

namespace Daybook.Core.Tests.Summaries;

[EventType("test.sold.v1", ChangesState = false)]
public sealed record Sold(string Note);

[EventType("test.refunded.v1", ChangesState = false)]
public sealed record OldRefund(string Note);

[EventType("test.refunded.v2", ChangesState = false)]
public sealed record Refund(string Note);

/// <summary>A book with many sales and few refunds, on a store that counts what is read.</summary>
internal sealed class SummaryBed
{
    public const string SoldType = "test.sold.v1", OldRefundType = "test.refunded.v1", RefundType = "test.refunded.v2";

    private static readonly byte[] s_body = """{"note":"about as long as the body of an ordinary business event, with a few ids in it"}"""u8
        .ToArray();

    /// <summary>Every entry is a range, and every few are stored.</summary>
    public static SummaryLimits Tiny { get; } =
        new() { RangeBytes = 1, BlockRanges = 4, LeastRecords = 1, StepBytes = 4_000, FillAfter = TimeSpan.Zero };

    public static EventFilter Refunds { get; } = new() { Category = "refund" };

    public MeteredLedgers Ledgers { get; } = new();

    public MemoryCoordinator Records { get; } = new();

    public LogLines Log { get; } = new();

    /// <summary>With default options, unless sizes are given.</summary>
    public DaybookBuilder Builder(SummaryLimits? sizes = null, int partitions = 8, Func<BookSeams, BookSeams>? seams = null)
    {
        var builder = Books.Builder(Ledgers, Records, options => options.Partitions = partitions)
            .AddEvent<Sold>().AddEvent<Refund>().AddUpcast<OldRefund, Refund>(old => new(old.Note));
        var usual = new BookSeams { Limits = limits => limits with { Summaries = sizes ?? limits.Summaries } };
        builder.Setup.UseSeams(_ => seams?.Invoke(usual) ?? usual);
        return builder;
    }

    public ValueTask<Book> OpenAsync(SummaryLimits? sizes = null, int partitions = 8) => Builder(sizes, partitions).OpenAsync(logging: Log);

    public static async Task AppendAsync(IDaybook book, string stream, string type = SoldType) => Assert.IsType<Outcome.Accepted>(
        await book.Streams.AppendAsync(new StreamId(stream), ExpectedVersion.Any, new EventData[] { new(type, s_body) }, Books.NewId()));

    /// <summary>Appends sales from a number of clients at a time.</summary>
    public static async Task SellAsync(IDaybook book, int count, int clients = 100, Func<int, IDaybook>? through = null)
    {
        foreach (var some in Enumerable.Range(0, count).Chunk(clients))
            await Task.WhenAll(some.Select(i => AppendAsync(through?.Invoke(i) ?? book, $"sale/{i % 1000}")));
    }

    /// <summary>Appends ten sales, one by one, before each refund.</summary>
    public static async Task MixAsync(IDaybook book, int refunds)
    {
        for (var i = 0; i < refunds; i++)
        {
            await SellAsync(book, 10, clients: 1);
            await AppendAsync(book, $"refund/{i}", RefundType);
        }
    }

    /// <summary>Waits until the stored summaries of a book with one partition have no gap.</summary>
    public static Task CoveredAsync(Book book) => Wait.UntilAsync(
        () =>
        {
            var owner = book.OwnerOf(default);
            var (manifest, wasIdle) = (owner.Journal.Manifest, !owner.Summaries.IsRunning);
            if (wasIdle && manifest.Summaries is [.., var last] all && !all.Any(each => each.End <= manifest.Start || IsLost(owner, each))
                && new SummaryLayout(all, manifest.Start).GapBefore(last.End) is null && owner.Feed.Head.Value - last.End.Value < 40)
                return true;
            owner.Summaries.Tick();
            return false;
        },
        "the journal is summarized");

    /// <summary>The size of the journals.</summary>
    public async Task<long> JournalBytesAsync()
    {
        var bytes = 0L;
        foreach (var ledger in await OfPurposeAsync(LedgerPurpose.Journal))
        {
            var reader = await Ledgers.Inner.OpenAsync(ledger);
            for (var entry = new EntryId(0); entry <= reader.LastAddConfirmed; entry = entry.Next)
                bytes += (await reader.ReadAsync(entry)).Data.Length;
        }
        return bytes;
    }

    public async Task<List<LedgerId>> OfPurposeAsync(LedgerPurpose purpose) =>
        [.. (await FoundLedger.AllAsync(Ledgers.Inner, default)).Where(each => each.Origin?.Purpose == purpose).Select(each => each.Id)];

    /// <summary>The share of the journals' bytes that a read takes.</summary>
    public async Task<double> ShareAsync<T>(int expected, IAsyncEnumerable<T> read)
    {
        Ledgers.TakeRead();
        Assert.Equal(expected, await read.CountAsync());
        return (double)Ledgers.TakeRead() / await JournalBytesAsync();
    }

    private static bool IsLost(PartitionOwner owner, SummaryLedger ledger) => owner.Summaries.Source.Lost.ContainsKey(ledger.Ledger);
}
