using Daybook.Memory;
using Daybook.Servers;

namespace Daybook.Core.Tests.Remote;

/// <summary>Processes of several releases on one book. One of them owns both partitions, and the others forward to it.</summary>
internal sealed class Rollout : IPartitionNetwork, IAsyncDisposable
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly List<Book> _books = [];
    private Book? _owner;
    private int _requests;

    public MemoryCoordinator Records { get; } = new();

    public LogLines Log { get; } = new();

    public int Requests => _requests;

    public string ListensAt => "127.0.0.1:11111";

    /// <summary>Starts a process. The first one becomes the owner.</summary>
    public async Task<Book> StartAsync(Func<DaybookBuilder, DaybookBuilder> release)
    {
        var builder = release(new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(Records)))
            .Configure(options => options.Partitions = 2);
        builder.Setup.UseSeams(_ => new BookSeams { Network = this });
        var book = await builder.OpenAsync(logging: Log);
        _books.Add(book);
        if (_owner is null)
            await HandOverAsync(book);
        return book;
    }

    public Task<Book> StartAsync(Type handlers) => StartAsync(book => book.AddHandlers(handlers));

    /// <summary>A client of the owner. It has no access to the stores, so it records nothing.</summary>
    public async Task<BookClient> ConnectAsync(Type handlers)
    {
        var unrelated = await new DaybookBuilder().UseMemory().AddHandlers(handlers).OpenAsync();
        _books.Add(unrelated);
        return BookClient.Remote(
            unrelated.Client.Models, _owner!.Node.Book, this, new BookClosing(), _owner.Options, _owner.Scheduler, _owner.Time, null);
    }

    /// <summary>Stops the owner, and gives its partitions to another process.</summary>
    public async Task HandOverAsync(Book next)
    {
        if (_owner is not null)
            await _owner.DisposeAsync();
        _owner = next;
        foreach (var partition in next.Client.Partitions.Map.All)
        {
            next.Node.Start(partition);
            await next.Node.FollowAsync(partition, Wait.Limit);
            await Wait.UntilAsync(() => next.Node.Owns(partition), "the partition is owned");
        }
    }

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout)
    {
        Interlocked.Increment(ref _requests);
        return _owner?.Node.AnswerAsync(request) ?? throw new DaybookException(ErrorCode.NotOwner, "The book has no owner yet.");
    }

    public void Send(PartitionId to, byte[] message) => _owner?.Node.Receive(message);

    public async ValueTask DisposeAsync()
    {
        foreach (var book in _books)
            await book.DisposeAsync();
    }
}
