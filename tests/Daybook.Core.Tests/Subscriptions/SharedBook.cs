using Daybook.Coordination;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Journals;
using Daybook.Core.Tests.Reading;
using Daybook.Memory;
using Daybook.Testing.Faults;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>Processes of one book on one thread and in simulated time, with subscribers that share the name <c>mails</c>.</summary>
internal sealed class SharedBook
{
    public const int Partitions = 4;

    private readonly SimulatedScheduler _scheduler;
    private readonly MemoryLedgerStore _ledgers;
    private readonly MemoryCoordinator _coordinator;

    private SharedBook(int seed)
    {
        (_scheduler, Random) = (new SimulatedScheduler(seed), new Random(seed));
        (_ledgers, _coordinator) = (new MemoryLedgerStore { Scheduler = _scheduler }, new MemoryCoordinator { Scheduler = _scheduler });
    }

    /// <summary>Whether books that open from now on cannot read entries, for as long as it stays set.</summary>
    public bool FailsReads { get; set; }

    /// <summary>Whether the store does not appear to be local.</summary>
    public bool IsCluster { get; init; }

    public TimeProvider Time => _scheduler.Time;

    public Random Random { get; }

    /// <summary>The process that owns the partitions.</summary>
    public Book Owner { get; private set; } = null!;

    /// <summary>Runs a test under some seeds.</summary>
    public static void Run(Func<SharedBook, Task> test, int seeds = 10, bool isCluster = false)
    {
        for (var seed = 0; seed < seeds; seed++)
        {
            var shared = new SharedBook(seed) { IsCluster = isCluster };
            shared._scheduler.Run(async () =>
            {
                await using (shared.Owner = await shared.Builder(shared._coordinator).OpenAsync(time: shared.Time))
                    await test(shared);
            });
        }
    }

    /// <summary>Another process, and its way to the coordinator.</summary>
    public (Book Book, InterruptedCoordinator Records) StandBy()
    {
        var records = new InterruptedCoordinator(_coordinator);
        return (Builder(records).Start(time: Time), records);
    }

    /// <summary>Appends to a number of streams in all partitions.</summary>
    public async Task FillAsync(int events)
    {
        for (var i = 0; i < events; i++)
        {
            while (!Owner.Partitions.All(partition => partition.IsOwned))
                await WaitAsync(0.1);
            await ReadingBed.AppendAsync(Owner, $"log/{i % 20}");
        }
    }

    public double Seconds => Time.GetElapsedTime(0).TotalSeconds;

    /// <summary>Damages a record of the coordinator.</summary>
    public async Task SpoilAsync(string key) =>
        await _coordinator.UpdateAsync(key, "spoilt"u8.ToArray(), (await _coordinator.ReadAsync(key))!.Version);

    public Task WaitAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), Time);

    public async Task UntilAsync(Func<bool> condition, string what, int seconds = 1000)
    {
        for (var start = Time.GetTimestamp(); !condition(); await WaitAsync(0.1))
            Assert.True(Time.GetElapsedTime(start) < TimeSpan.FromSeconds(seconds), $"Waited {seconds} s until {what}.");
    }

    private DaybookBuilder Builder(ICoordinator coordinator) => new DaybookBuilder().UseScheduler(_scheduler)
        .UseLedgers(_ => new(IsCluster ? new ForwardingLedgers(_ledgers)
            : !FailsReads ? _ledgers : new FaultyLedgerStore(_ledgers, _scheduler)
        {
            ThrowFromReads = _ => FailsReads ? new DaybookException(ErrorCode.Unavailable, "The store is away.") : null,
        }))
        .UseCoordinator(_ => new(coordinator)).Configure(o => o.Partitions = Partitions);
}

/// <summary>A loop over the events of <c>mails</c>.</summary>
internal sealed class Mailer
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    /// <param name="book">The process that it runs in.</param>
    /// <param name="handle">What it does with an event; it has acknowledged it when it returns, unless it refused it.</param>
    /// <param name="filter">Which events.</param>
    public Mailer(Book book, Func<DeliveredEvent, Task> handle, EventFilter? filter = null) => _running = RunAsync(book, handle, filter);

    /// <summary>How many events it was given.</summary>
    public int Count { get; private set; }

    /// <summary>The partitions of the last events.</summary>
    public HashSet<PartitionId> Partitions { get; } = [];

    /// <summary>Ends it after the event in hand, and waits for that.</summary>
    public async Task StopAsync()
    {
        _stop.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
    }

    private async Task RunAsync(Book book, Func<DeliveredEvent, Task> handle, EventFilter? filter)
    {
        await foreach (var next in book.Streams.SubscribeAsync("mails", filter, cancellationToken: _stop.Token))
        {
            Count++;
            Partitions.Add(next.Recorded.Position.Partition);
            await handle(next);
        }
    }
}
