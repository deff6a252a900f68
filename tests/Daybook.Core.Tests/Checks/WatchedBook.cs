using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Projections.Memory;
using Daybook.Servers;
using Daybook.Subjects;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Checks;

/// <summary>A book in simulated time that one release after the other opens. It counts what is read from its journals.</summary>
internal sealed class WatchedBook : ILedgerStore
{
    private readonly MemoryLedgerStore _ledgers;
    private readonly MemorySubjectKeyStore _keys = new();
    private readonly MemoryProjections _sink = new();
    private Book? _book;
    private long _newest = -1;
    private long _lastCounted = long.MaxValue;

    private WatchedBook() => (_ledgers, Records) = (new() { Scheduler = Scheduler }, new() { Scheduler = Scheduler });

    public SimulatedScheduler Scheduler { get; } = new(seed: 1);

    public MemoryCoordinator Records { get; }

    public Book Book => _book!;

    /// <summary>Since the last opening.</summary>
    public LogLines Log { get; private set; } = new();

    /// <summary>The requests for entries since the last opening.</summary>
    public int Requests { get; private set; }

    /// <summary>The entries that they have returned.</summary>
    public int Entries { get; private set; }

    /// <summary>Whether indexes and recovery points count too.</summary>
    public bool CountsSideLedgers { get; set; }

    /// <summary>Is awaited before each entry of a journal is returned.</summary>
    public Func<CancellationToken, Task> Reading { get; set; } = _ => Task.CompletedTask;

    public int MaxEntryBytes => _ledgers.MaxEntryBytes;

    public bool OrdersAcrossLedgers => _ledgers.OrdersAcrossLedgers;

    public static T Run<T>(Func<WatchedBook, Task<T>> test)
    {
        var (watched, result) = (new WatchedBook(), default(T));
        watched.Scheduler.Run(async () =>
        {
            result = await test(watched);
            await watched.CloseAsync();
        });
        return result!;
    }

    public static void Run(Func<WatchedBook, Task> test) => Run(async watched =>
    {
        await test(watched);
        return true;
    });

    public async Task OpenAsync(Action<DaybookBuilder> release, int partitions = 2)
    {
        await CloseAsync();
        var builder = new DaybookBuilder().UseScheduler(Scheduler).UseLedgers(_ => new(this)).UseCoordinator(_ => new(Records))
            .UseProjectionSink(_ => new(_sink)).UseSubjectKeys(_keys)
            .Configure(o => (o.Partitions, o.RecoveryPointEvery, o.CommandWindow) = (partitions, 1000, 1000));
        release(builder);
        (Log, Requests, Entries) = (new(), 0, 0);
        _book = await builder.OpenAsync(time: Scheduler.Time, logging: Log);
    }

    public async Task CloseAsync()
    {
        if (_book is not null)
            await _book.DisposeAsync();
        _book = null;
    }

    public CommandId NewId() => new(Scheduler.NewId());

    public Task PassAsync(int seconds, CancellationToken cancellationToken = default) =>
        Scheduler.DelayAsync(TimeSpan.FromSeconds(seconds), Scheduler.Time, cancellationToken);

    /// <summary>Sends requests, a hundred at a time.</summary>
    public static async Task AcceptAsync(int count, Func<int, ValueTask<Outcome>> send)
    {
        foreach (var some in Enumerable.Range(0, count).Chunk(100))
            Assert.All(await Task.WhenAll(some.Select(i => send(i).AsTask())), outcome => Assert.IsType<Outcome.Accepted>(outcome));
    }

    /// <summary>Reopens the book and fills a new ledger past a recovery point, so that no replay needs the earlier ledgers. Only those are
    /// counted from then on.</summary>
    public async Task AgeAsync(Action<DaybookBuilder> release)
    {
        _lastCounted = _newest;
        await OpenAsync(release);
        await AcceptAsync(6000, i => Book.Streams.AppendAsync(
            StreamId.For("filler", $"{i % 50}"), ExpectedVersion.Any, new[] { new EventData("filled", "{}"u8.ToArray()) }, NewId()));
        await PassAsync(180);
    }

    public async ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken)
    {
        var writer = await _ledgers.CreateAsync(metadata, cancellationToken);
        _newest = writer.Id.Value;
        return writer;
    }

    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        Watch(await _ledgers.OpenAsync(ledger, cancellationToken));

    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        Watch(await _ledgers.RecoverAsync(ledger, cancellationToken));

    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken) => _ledgers.DeleteAsync(ledger, cancellationToken);

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken) => _ledgers.ListAsync(cancellationToken);

    private ILedgerReader Watch(ILedgerReader reader) =>
        (CountsSideLedgers || JournalCheck.IsLink(reader.Metadata.Span)) && reader.Id.Value <= _lastCounted
            ? new Reader(reader, this)
            : reader;

    private sealed class Reader(ILedgerReader inner, WatchedBook book) : ILedgerReader
    {
        public LedgerId Id => inner.Id;

        public ReadOnlyMemory<byte> Metadata => inner.Metadata;

        public bool IsClosed => inner.IsClosed;

        public EntryId LastAddConfirmed => inner.LastAddConfirmed;

        public ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken)
        {
            (book.Requests, book.Entries) = (book.Requests + 1, book.Entries + 1);
            return inner.ReadAsync(entry, cancellationToken);
        }

        public async IAsyncEnumerable<LedgerEntry> ReadAsync(
            EntryId first, EntryId last, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            book.Requests++;
            await foreach (var entry in inner.ReadAsync(first, last, cancellationToken))
            {
                await book.Reading(cancellationToken);
                book.Entries++;
                yield return entry;
            }
        }

        public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken) => inner.WaitAsync(entry, cancellationToken);
    }
}
