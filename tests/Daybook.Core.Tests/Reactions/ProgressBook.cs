using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Testing.Simulation;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A book of one partition in simulated time, whose reaction charges numbered orders.</summary>
internal sealed class ProgressBook
{
    public const string Reaction = "reaction:charge";
    public const string Key = "reactions/charge.0";

    private readonly SimulatedScheduler _scheduler = new(seed: 1);
    private readonly MemoryLedgerStore _ledgers;

    private ProgressBook() =>
        (_ledgers, Records) = (new MemoryLedgerStore { Scheduler = _scheduler }, new(new MemoryCoordinator { Scheduler = _scheduler }));

    public Book Book { get; private set; } = null!;

    public WatchedRecords Records { get; }

    public LogLines Log { get; } = new();

    /// <summary>The sink of the next opening; null for one that cannot be opened.</summary>
    public MemoryProjections? Sink { get; set; } = new();

    /// <summary>Registers more for the next opening.</summary>
    public Action<DaybookBuilder>? Adding { get; set; }

    /// <summary>Whether other processes may use the book.</summary>
    public bool IsShared { get; set; }

    public bool IsServiceDown { get; set; }

    public List<int> Charged { get; } = [];

    public ProjectionStatus Status => Book.Projections.Status.Single();

    public static void Run(Func<ProgressBook, Task> test)
    {
        var book = new ProgressBook();
        book._scheduler.Run(async () =>
        {
            await test(book);
            await book.CloseAsync();
        });
    }

    /// <summary>Closes the book, if it is open, and starts it without waiting for the sink.</summary>
    public async Task OpenAsync(bool reacts = true)
    {
        await CloseAsync();
        var builder = new DaybookBuilder().UseScheduler(_scheduler).UseCoordinator(_ => new(Records))
            .UseLedgers(_ => IsShared ? new(new ForwardingLedgers(_ledgers)) : new(_ledgers))
            .UseProjectionSink(_ => new(Sink ?? throw new DaybookException(ErrorCode.Unavailable, "The database is down.")))
            .AddHandlers(typeof(WalletHandlers)).Configure(o => o.Partitions = 1);
        Adding?.Invoke(builder);
        Book = (reacts ? builder.AddReaction<Charge>() : builder)
            .Start(new ServiceCollection().AddSingleton(this).BuildServiceProvider(), _scheduler.Time, Log);
        await WaitAsync(0.5);
    }

    public async Task CloseAsync()
    {
        if (Book is not null)
            await Book.DisposeAsync();
        Book = null!;
    }

    /// <summary>Closes the book without its last writes of progress.</summary>
    public async Task CrashAsync()
    {
        Records.RejectsProgress = true;
        await CloseAsync();
        Records.RejectsProgress = false;
    }

    public async Task OrderAsync(params int[] numbers)
    {
        foreach (var number in numbers)
            Assert.IsType<Outcome.Accepted>(await Book.SendAsync(new Open($"w{number}", number), new CommandId(_scheduler.NewId())));
        await WaitAsync(0.1);
    }

    /// <summary>Records an event that the reaction ignores. Needs order 1.</summary>
    public async Task IgnoreAsync()
    {
        var accepted = Assert.IsType<Outcome.Accepted>(await Book.SendAsync(new Change("w1", 0), new CommandId(_scheduler.NewId())));
        await Book.Projections.WaitForAsync(Reaction, accepted.Position);
    }

    public Task WaitAsync(double seconds) => _scheduler.DelayAsync(TimeSpan.FromSeconds(seconds), _scheduler.Time);

    /// <summary>Does what truncation and retention do before they delete all events so far.</summary>
    public Task SettleAsync() => Book.Engine.Consumers.ReleaseAsync(default, Book.Partitions[0].Head!.Value, null, default).AsTask();

    [Reaction("charge")]
    private sealed class Charge(ProgressBook book) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            book.Charged.Add(book.IsServiceDown ? throw new IOException("The service is down.") : ((Opened)context.Event).Limit);
            return default;
        }
    }
}

/// <summary>Counts requests and the updates of progress, and fails those on request.</summary>
internal sealed class WatchedRecords(ICoordinator inner) : ICoordinator
{
    public int ProgressUpdates { get; private set; }

    public int Requests { get; private set; }

    public int ListedKeys { get; private set; }

    public bool RejectsProgress { get; set; }

    /// <summary>Whether the process has died, so that nothing more is written about its reactions.</summary>
    public bool IsDead { get; set; }

    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default)
    {
        if (key == ProgressBook.Key)
            ProgressUpdates += RejectsProgress ? throw new DaybookException(ErrorCode.Unavailable, "No connection.") : 1;
        return Write(key).UpdateAsync(key, value, expectedVersion, cancellationToken);
    }

    public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        Count().ReadAsync(key, cancellationToken);

    public ValueTask<CoordinationRecord> CreateAsync(
        string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        Write(key).CreateAsync(key, value, cancellationToken);

    public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
        Write(key).DeleteAsync(key, expectedVersion, cancellationToken);

    public async ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default)
    {
        if (prefix == BookKeys.Damaged) // every book polls for these, with or without reactions
            return await inner.ListAsync(prefix, cancellationToken);
        var keys = await Count().ListAsync(prefix, cancellationToken);
        ListedKeys += keys.Count;
        return keys;
    }

    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        Count().AcquireAsync(name, cancellationToken);

    private ICoordinator Write(string key) => IsDead && key.Split('/')[0] is "attempts" or "reactions" or "dead-letters"
        ? throw new DaybookException(ErrorCode.Unavailable, "The process has ended.")
        : Count();

    private ICoordinator Count()
    {
        Requests++;
        return inner;
    }
}
