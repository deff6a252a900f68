using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Ledgers;
using Daybook.Memory;

namespace Daybook.Tiering.Tests.Support;

/// <summary>A book of one partition, as a program leaves it that was started many times and filled the jar by 1 each time.</summary>
internal sealed class AgedBook
{
    public const string Key = "journals/0";

    private static readonly BookModel s_model = ModelFactory.Build([model => model.AddHandlers(typeof(JarHandlers))]);

    public static StreamId Stream { get; } = s_model.Aggregate(typeof(Jar)).StreamOf("a");

    /// <summary>The most runs whose links fit into one record. Releases without pages could not open the book again.</summary>
    public const int MostInOneRecord = 2707;

    public ILedgerStore Ledgers { get; init; } = new MemoryLedgerStore();

    public ICoordinator Coordinator { get; init; } = new MemoryCoordinator();

    public DaybookBuilder Builder(int partitions = 1) => new DaybookBuilder().UseLedgers(_ => new(Ledgers))
        .UseCoordinator(_ => new(Coordinator)).AddHandlers(typeof(JarHandlers)).Configure(WaitForReplay)
        .Configure(o => (o.Partitions, o.CommandWindow, o.MaxRecordBytes) = (partitions, 1000, 1 << 16));

    /// <summary>Writes the ledgers. The manifest has all links itself if they fit, as earlier releases wrote it.</summary>
    public async Task<AgedBook> AgeAsync(int runs)
    {
        var journal = new JournalIdentity(await BookIdentity.EstablishAsync(Coordinator, new Random(1), default), 1, default);
        await Coordinator.CreateAsync(BookKeys.Partitions, "1"u8.ToArray());
        foreach (var some in Enumerable.Range(0, runs).Chunk(1000))
            await Task.WhenAll(some.Select(run => WriteAsync(journal, run)));
        if (runs <= MostInOneRecord)
            await Coordinator.CreateAsync(Key, ManifestOf(runs).ToBytes());
        else
            await new ManifestRecord(Coordinator, Key).WriteAsync(ManifestOf(runs), null, default);
        return this;
    }

    /// <summary>Checks that the book opens, has every event, and takes another.</summary>
    public static async Task ExpectAsync(DaybookBuilder builder, int events)
    {
        await using var book = await builder.Configure(WaitForReplay).OpenAsync();
        Assert.Equal(events, (await book.ReadAsync<Jar>("a")).State!.Amount);
        Assert.Equal(events, await book.Streams.ReadAllAsync().CountAsync());
        Assert.Equal(7, (await book.Streams.ReadAsync(Stream, new StreamVersion(7)).FirstAsync()).Version.Value);
        await FillAsync(book);
    }

    public static async Task FillAsync(Book book) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("a", 1), new CommandId(Guid.NewGuid())));

    /// <summary>This book has no recovery point, so its first opening replays every ledger. Only a hang may reach the limit.</summary>
    private static void WaitForReplay(DaybookOptions options) => options.OwnershipTimeout = TimeSpan.FromMinutes(30);

    private static JournalManifest ManifestOf(int runs) => new()
    {
        Epoch = new Epoch(runs),
        Ledgers = [.. Enumerable.Range(0, runs).Select(run => new JournalLedger(new LedgerId(run), new JournalOffset(run)))],
    };

    private async Task WriteAsync(JournalIdentity journal, int run)
    {
        var (epoch, first, previous) = (new Epoch(run + 1), new JournalOffset(run), new LedgerId(run - 1));
        var link = journal.Link(epoch, first, run == 0 ? null : previous);
        await using var writer = await Ledgers.CreateAtAsync(new LedgerId(run), link.ToBytes());
        using var entry = new EntryBuilder(new LedgerId(run), 0, first, new RecordEncoder(256));
        entry.Begin(RecordKind.Events);
        var header = new CommandHeader(new CommandId(Guid.NewGuid()), DateTimeOffset.UnixEpoch.UtcTicks, new CommandOptions(), 0);
        EventsRecord.Write(entry.Encoder, header, run + 1, groups: 1);
        var group = EventGroup.Begin(
            entry.Encoder, Stream.Value, run + 1, 1, run == 0 ? default : new(previous, 0, EntryFrame.HeaderBytes));
        s_model.Codec.Write(entry.Encoder, new Filled(1, ""));
        EventGroup.End(entry.Encoder, group);
        entry.Complete();
        entry.Seal(epoch);
        await writer.AppendAsync(entry.Bytes.ToArray());
        await writer.CloseAsync();
    }
}
