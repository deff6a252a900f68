using Daybook.Core.Partition;
using Daybook.Servers;
using Daybook.Testing.Faults;
using Daybook.Testing.Simulation;
using Daybook.Tiering;
using Microsoft.Extensions.Logging;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Where the application runs: its stores and its process. Small limits make snapshots and new ledgers frequent, and
/// most lives cache only a few heads.</summary>
internal sealed class Deployment
{
    private static readonly TimeSpan s_sessionExpiry = TimeSpan.FromSeconds(4.1);

    private readonly Application _application;
    private readonly ILoggerFactory _log;
    private readonly Func<PartitionLimits, PartitionLimits> _limits;
    private int _launched;

    public Deployment(SimulatedScheduler scheduler, Application application, Grouping groups, Random random, ILoggerFactory log)
    {
        (Scheduler, Calendar, _application, _log) = (scheduler, new Calendar(scheduler.Time), application, log);
        Site = NewSite(random, new Layout(random.Next(Layout.FewestPartitions, Layout.MostPartitions + 1), groups));
        var (snapshots, points, ledger, cached) = (random.Next(2, 12), random.Next(8, 30), random.Next(1_000, 6_000), random.Next(3, 100));
        _limits = limits => limits with
        {
            SnapshotEvery = snapshots, RecoveryPointEvery = points, LedgerBytes = ledger,
            CachedStates = cached % 5 == 0 ? cached : 3 + cached % 5,
            BusyRate = cached % 2 == 0 ? 0 : limits.BusyRate, DirtyHeads = 2 + cached % 7,
            Summaries = new()
            {
                RangeBytes = 1 + (ledger % 3 * 300), BlockRanges = snapshots, LeastRecords = 1, StepBytes = ledger / 2,
                FillAfter = TimeSpan.Zero,
            },
        };
    }

    public SimulatedScheduler Scheduler { get; }

    public Calendar Calendar { get; }

    public Outside Outside { get; } = new();

    /// <summary>Holds backups and offloaded ledgers, in files under Windows' rules.</summary>
    public FolderUnderStore Under { get; } =
        new("under", new SimulatedFileSystem { Faults = { SharingViolationRate = 0.2 } }) { Scheduler = new InlineScheduler() };

    /// <summary>What copies of the book have uploaded to <see cref="Under"/>. No removal in the book reaches it.</summary>
    public List<string> ObjectsOfCopies { get; } = [];

    /// <summary>The table through which shots are sent; null in a life without an outbox.</summary>
    public MemoryOutbox? Outbox { get; set; }

    public Site Site { get; set; }

    /// <summary>The store of read models for the next process.</summary>
    public LossySink Sink { get; set; } = new();

    /// <summary>The process that clients send to.</summary>
    public Server? Server { get; set; }

    public Book Book => Server!.Book!;

    /// <summary>One of the methods of <see cref="CommandMemory"/>, for the next process.</summary>
    public Action<DaybookOptions> Memory { get; set; } = CommandMemory.Long;

    /// <summary>Whether an import sets the clock to each event's time, so that no time of writing is recorded. Only a seeded fault
    /// does.</summary>
    public bool ImportsByClock { get; set; }

    /// <summary>Changes the limits of the next process. Only a seeded fault does.</summary>
    public Func<PartitionLimits, PartitionLimits> Limits { get; set; } = limits => limits;

    /// <summary>Runs just before a process starts.</summary>
    public Action? Launching { get; set; }

    public Site NewSite(Random random, Layout layout) =>
        _application.NewSite?.Invoke(Scheduler, layout) ?? new(Scheduler, layout, ordersAcrossLedgers: random.Next(2) == 0);

    public Task PauseAsync(TimeSpan pause) => Scheduler.DelayAsync(pause, Scheduler.Time);

    /// <summary>Starts a process, and neither waits for it nor sends clients to it.</summary>
    public Server Launch(int release)
    {
        Launching?.Invoke();
        var sink = Sink;
        sink.Applying = projection => Outside.Called(projection, null);
        var book = _application.Register(release, machine: _launched++ % 2, Outside)
            .UseProjectionSink(_ => sink.OpenAsync())
            .ConfigureProjections(options => options with
            {
                MaxRetryDelay = TimeSpan.FromSeconds(1), ReplayedLetterRetention = TimeSpan.FromDays(36_500),
            })
            .WithTiers(tiers => tiers.Memory("1 MiB").Offload(Under, after: TimeSpan.Zero).Every(Server.Never));
        if (release != Application.NoRelease)
            Outbox?.AddTo(book);
        book.Setup.Adjust(seams =>
        {
            Memory(book.Options); // after the options were validated, which would reject a small window
            return seams with { Limits = limits => Limits(_limits(limits)), ObservedAs = null };
        });
        return new Server(Scheduler, Calendar, Site, book, Outside, _log);
    }

    public async Task StartAsync(int release)
    {
        Server = Launch(release);
        await Book.ReadyAsync();
        await Scheduler.YieldAsync();
    }

    public async Task StopAsync()
    {
        await Server!.StopAsync();
        await Scheduler.YieldAsync();
    }

    public async Task RestartAsync(int release, LossySink sink)
    {
        await StopAsync();
        Sink = sink;
        await StartAsync(release);
    }

    public Task CrashAsync()
    {
        Server!.Crash();
        return ExpireLeasesAsync();
    }

    /// <summary>Waits until the coordinator gives up on a process that has crashed or is frozen.</summary>
    public async Task ExpireLeasesAsync()
    {
        await PauseAsync(s_sessionExpiry);
        Site.Leases.Expire();
    }
}
