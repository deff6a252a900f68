using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;

namespace Daybook.Core.Tests.Reading;

/// <summary>One book that several processes open, one after the other or beside each other.</summary>
internal sealed class ReadingBed
{
    public const int Partitions = 3;

    public MemoryLedgerStore Ledgers { get; } = new();

    public MemoryCoordinator Coordinator { get; } = new();

    public ValueTask<Book> OpenAsync() => Builder().OpenAsync();

    /// <summary>A process that owns nothing while another one does.</summary>
    public Book StandBy() => Builder().Start();

    public DaybookBuilder Builder() => new DaybookBuilder().UseLedgers(_ => new(Ledgers)).UseCoordinator(_ => new(Coordinator))
        .AddHandlers(typeof(WalletHandlers))
        .Configure(o => (o.Partitions, o.LedgerBytes, o.RecoveryPointEvery, o.CommandWindow) = (Partitions, 1 << 20, 1000, 1000));

    /// <summary>Appends events to a stream in one record, again under the same id while there is no owner.</summary>
    public static async Task<Position> AppendAsync(Book book, string stream, int events = 1, int bytes = 8, string type = "test.log")
    {
        var (data, id) = (Enumerable.Range(0, events).Select(_ => new EventData(type, new byte[bytes])).ToArray(), Books.NewId());
        while (true)
        {
            try
            {
                if (await book.Streams.AppendAsync(new StreamId(stream), ExpectedVersion.Any, data, id) is Outcome.Accepted accepted)
                    return accepted.Position;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                await Task.Yield();
            }
        }
    }

    /// <summary>Truncates every partition as far as it can be; rolls of ledgers and recovery points make that possible.</summary>
    /// <param name="book">The book.</param>
    /// <param name="addedAsync">Called with the number of events that this has added, before it truncates a partition.</param>
    public static async Task TruncateAsync(Book book, Func<int, Task>? addedAsync = null)
    {
        var added = 0;
        foreach (var partition in book.Partitions)
        {
            for (var i = 0; i < 1500; i++, added++)
                await AppendAsync(book, StreamIn(partition.Partition), bytes: 2000);
            await (addedAsync?.Invoke(added) ?? Task.CompletedTask);
            var head = book.Partitions[partition.Partition.Value].Head!.Value;
            await Wait.UntilAsync(
                async () => (await book.TruncateAsync(partition.Partition, head)).Value > 0, "a recovery point covers the first ledger");
        }
    }

    /// <summary>The name of a stream that lives in a partition.</summary>
    public static string StreamIn(PartitionId partition) =>
        Enumerable.Range(0, 1000).Select(i => $"filler/{i}")
            .First(name => new PartitionMap(Partitions).Of(new StreamId(name)) == partition);
}

/// <summary>Checks that a reader gets each event of each stream once and in order.</summary>
internal sealed class Seen
{
    private readonly Dictionary<StreamId, long> _versions = [];

    public long Count { get; private set; }

    public void Add(RecordedEvent next)
    {
        var (stream, version) = (next.Stream, next.Version.Value);
        Assert.Equal(_versions.GetValueOrDefault(stream) + 1, version);
        _versions[stream] = version;
        Count++;
    }
}
