using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Remote;

/// <summary>Two books on the same stores, each with its own handlers and one partition. They exchange bytes, as silos do.</summary>
internal sealed class TwoProcesses : IPartitionNetwork, IAsyncDisposable
{
    private readonly MemoryCoordinator _coordinator = new();
    private readonly Book[] _books = new Book[2];
    private int _historyReads;

    public FaultyLedgerStore Ledgers { get; } = new(new MemoryLedgerStore());

    public LogLines Log { get; } = new();

    /// <summary>How many pages of events were fetched to fold states.</summary>
    public int HistoryReads => _historyReads;

    public Book this[int partition] => _books[partition];

    public static async Task<TwoProcesses> StartAsync(Type first, Type second, Action<DaybookBuilder>? more = null)
    {
        var processes = new TwoProcesses();
        await processes.OpenAsync(0, first, more);
        await processes.OpenAsync(1, second, more);
        return processes;
    }

    /// <summary>A key whose stream is in a partition.</summary>
    public static string KeyIn(int partition, string category) => Enumerable.Range(0, 100).Select(number => $"k{number}")
        .First(key => new PartitionMap(2).Of(StreamId.For(category, key)).Value == partition);

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] question, TimeSpan patience)
    {
        const int KindAfterTicketAndBook = 33;
        if (RpcFrame.TicketOf(question) is not null && question[KindAfterTicketAndBook] == (byte)RpcKind.History)
            Interlocked.Increment(ref _historyReads);
        return _books[partition.Value].Node.AnswerAsync(question);
    }

    public void Send(PartitionId to, byte[] message) => _books[to.Value].Node.Receive(message);

    public async ValueTask DisposeAsync()
    {
        foreach (var book in _books)
            await book.DisposeAsync();
    }

    private async Task OpenAsync(int partition, Type handlers, Action<DaybookBuilder>? more)
    {
        var builder = new DaybookBuilder().UseLedgers(_ => new(Ledgers)).UseCoordinator(_ => new(_coordinator)).AddHandlers(handlers)
            .Configure(options => (options.Partitions, options.HandlerTimeout, options.CommandWindow) = (2, Wait.Limit, 1000));
        more?.Invoke(builder);
        builder.Setup.UseSeams(_ => new BookSeams
        {
            Network = this,
            Limits = limits => limits with { LedgerBytes = 5000, RecoveryPointEvery = 200 },
        });
        var book = _books[partition] = await builder.OpenAsync(logging: Log);
        book.Node.Start(new PartitionId(partition));
        await book.Node.FollowAsync(new PartitionId(partition), Wait.Limit);
        await Wait.UntilAsync(() => book.Node.Owns(new PartitionId(partition)), "the partition is owned");
    }
}
