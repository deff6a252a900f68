namespace Daybook;

/// <summary>
/// The main options of a book, set with <see cref="DaybookBuilder.Configure"/>. They are validated and copied when the book is built, so
/// later changes have no effect.
/// </summary>
/// <example>
/// <code>
/// var builder = new DaybookBuilder().Configure(options => options.CommandRetention = TimeSpan.FromDays(7));
/// </code>
/// </example>
public sealed partial class DaybookOptions
{
    /// <summary>
    /// The number of partitions that streams are distributed over; 1 to 4,096. Default 8. It is fixed when the book is created, and opening
    /// the book with a different number fails.
    /// </summary>
    public int Partitions { get; set; } = 8;

    /// <summary>The rule of <see cref="PlacementExtensions.UsePlacement"/>; null if the application has not chosen one.</summary>
    internal PlacementRule? Placement { get; set; }

    /// <summary>Whether a repartitioning accepts a rule with parts that match no stream.</summary>
    internal bool AllowsUnmatchedPlacement { get; set; }

    /// <summary>Whether a repartitioning goes ahead although consumers are behind.</summary>
    internal bool AllowsRepeatedEvents { get; set; }

    /// <summary>
    /// How long command ids are remembered, so that a retry returns the first outcome without running again; zero to 36,500 days. Default 1
    /// d. A later retry may fail if its id is time-ordered, and run as a new command if it is not. Commands from reactions and timers are
    /// remembered forever.
    /// </summary>
    public TimeSpan CommandRetention { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Which partitions the book searches to detect that a command id was already used. Default <see cref="CommandIdScope.Book"/>: all of
    /// them. The other values are faster on silos and spread replicas, but a retry for another aggregate can take effect again. Give all
    /// processes that own partitions the same value.
    /// </summary>
    public CommandIdScope CommandIdScope { get; set; } = CommandIdScope.Book;

    /// <summary>
    /// The memory that each process may use for the book's caches, recent command ids, batches and queues, in bytes. It ranges from 16 MiB
    /// to the .NET heap limit, which depends on the container's memory limit. Default null: 60 % of the heap limit.
    /// It serves the partitions that the process owns. <see cref="CommandWindow"/> and <see cref="CommandFilterBytes"/> are lowered to fit,
    /// unless you change them.
    /// </summary>
    public long? MemoryBudget { get; set; }

    /// <summary>
    /// The number of recent commands that each partition keeps in memory to detect retries, even past <see cref="CommandRetention"/>; 1,000
    /// to 10,000,000. Default 250,000. Each takes about 80 bytes.
    /// </summary>
    public int CommandWindow { get; set; } = 250_000;

    /// <summary>
    /// The bytes of memory per process for detecting retries of commands older than the <see cref="CommandWindow"/>; at least 0. Default
    /// 192 MiB. A random command id takes about 2 bytes, and a time-ordered id none. Beyond the limit, checking a new random id requires
    /// storage reads.
    /// </summary>
    public long CommandFilterBytes { get; set; } = 192L * 1024 * 1024;

    /// <summary>
    /// The number of aggregate states that each partition caches in memory, whatever their size; at least 16. Default 100,000. That value
    /// is not used as a limit: the partitions of a process then cache as many as fit into <see cref="MemoryBudget"/>, and busy ones get
    /// more. With any other value, states can exceed the budget.
    /// </summary>
    public int CachedStates { get; set; } = 100_000;

    /// <summary>
    /// The number of events between snapshots of an aggregate's state, which speed up loading; 0 disables snapshots. Default 200. States
    /// over 16 KiB may get fewer snapshots, and aggregates that load slowly get more.
    /// </summary>
    /// <remarks>
    /// For a state over 16 KiB, the stream must also have grown by half, or by one event per 128 bytes of state. A snapshot is taken
    /// earlier if the events are slow to load because they are large or scattered in storage.
    /// </remarks>
    public int SnapshotEvery { get; set; } = 200;

    /// <summary>
    /// How often a partition saves its state to speed up a restart or failover, counted in event log records; at least 1,000. Default
    /// 500,000. Left at the default, a new book saves sooner, about every 180,000.
    /// </summary>
    /// <remarks>
    /// The shorter interval applies if the book requires Daybook 0.3.0 or later, and grows with a larger
    /// <see cref="CommandWindow"/>. Closing a book also saves the state if that shortens the next start.
    /// </remarks>
    public int RecoveryPointEvery { get; set; } = 500_000;

    /// <summary>
    /// The maximum bytes of events and metadata that one command can write to one partition; 1 KiB to 16 MiB. Default 1 MiB.
    /// </summary>
    public int MaxRecordBytes { get; set; } = 1024 * 1024;

    /// <summary>The maximum number of aggregates in one command or read; 2 to 1,000. Default 100.</summary>
    public int MaxStreamsPerTransaction { get; set; } = 100;

    /// <summary>
    /// The maximum number of concurrent commands and reads of aggregates or streams; at least 1. Further ones fail with
    /// <see cref="ErrorCode.Overloaded"/>. Default 100,000; 10,000 in an Orleans client.
    /// </summary>
    public int MaxRequestsInFlight { get; set; } = 100_000;

    /// <summary>
    /// The timeout for a command in a cluster, and for retrying any request whose partition is unavailable; 100 ms to an hour. Default 15
    /// s, longer than a crashed server keeps its locks. A timed-out command fails, or is reported as in doubt (it may have run). Without a
    /// cluster, commands have no timeout.
    /// </summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The size in bytes at which a partition's event log rolls over to a new segment (a ledger); at least 1 MiB. Default 256 MiB.
    /// </summary>
    public long LedgerBytes { get; set; } = 256L * 1024 * 1024;

    /// <summary>
    /// How long a command handler may run before it is abandoned and its partition restarts; at least 100 ms. Default 5 s.
    /// </summary>
    public TimeSpan HandlerTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long <see cref="DaybookBuilder.OpenAsync"/> waits for another process to release the book before failing with
    /// <see cref="ErrorCode.NotOwner"/>; zero to a day. Default 30 s, longer than a crashed process keeps its locks. A .NET host waits only
    /// if <see cref="StandBy"/> is false. A folder in use fails at once with <see cref="ErrorCode.AlreadyInUse"/>, but
    /// <see cref="DaybookBuilder.Start"/> waits for it.
    /// </summary>
    public TimeSpan OwnershipTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether the application still starts if the book is in use by another process or a server is down. Default true. It serves stale
    /// reads, fails commands with <see cref="ErrorCode.NotOwner"/>, and takes over the book when it can. If false, startup fails, which
    /// suits one-off jobs.
    /// </summary>
    public bool StandBy { get; set; } = true;

    /// <summary>
    /// Whether a standby or replica keeps reading the event log while another process owns the book, for a faster failover. Default true.
    /// Each such process reads everything that the owner writes, and keeps recent command ids and streams' latest positions in memory.
    /// </summary>
    public bool WarmStandby { get; set; } = true;

    /// <summary>
    /// The free space on the event log's disk, in bytes, below which the <c>progress</c> health checks fail; 0 disables the check. Default
    /// 1 GiB. Only the local disk is checked, not remote storage servers.
    /// </summary>
    public long LowDiskBytes { get; set; } = 1L << 30;

    /// <summary>
    /// The maximum number of commands per second that start a new trace when tracing is enabled; 0 for none. Default 100. At full load,
    /// 1,000 costs 5 to 8 % of throughput. Commands sent within an activity, such as an HTTP request, always join its trace, and metrics
    /// count every command.
    /// </summary>
    public int MaxTracesPerSecond { get; set; } = 100;

    /// <summary>
    /// How long to wait before automatically making a Daybook upgrade permanent, after which you cannot return to the older release. The
    /// wait starts when this process no longer sees any process of an older release, and starts over after a restart. Default null: the
    /// book stays compatible with the older release until an operator finalizes the upgrade.
    /// </summary>
    public TimeSpan? FinalizeUpgradeAfter { get; set; }

    private const string ReadAsDays =
        " In a setting, .NET reads '20' as 20 days and '24:00:00' as 24 days. Write '00:00:20' or '1.00:00:00'.";

    /// <summary>Validates the options.</summary>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.InvalidArgument"/>: an option is out of range. The message names it.
    /// </exception>
    public void Validate()
    {
        Within(nameof(Partitions), Partitions, 1, 4096);
        Within(nameof(CommandWindow), CommandWindow, 1_000, 10_000_000);
        Within(nameof(CommandRetention), (long)CommandRetention.TotalMilliseconds, 0, 36_500L * 24 * 60 * 60 * 1000, " ms");
        Within(nameof(CommandIdScope), (int)CommandIdScope, 0, (int)CommandIdScope.Partition);
        ValidateMemoryBudget();
        Within(nameof(CommandFilterBytes), CommandFilterBytes, 0, long.MaxValue, " bytes");
        Within(nameof(CachedStates), CachedStates, 16, int.MaxValue);
        Within(nameof(SnapshotEvery), SnapshotEvery, 0, int.MaxValue);
        Within(nameof(RecoveryPointEvery), RecoveryPointEvery, 1_000, int.MaxValue);
        Within(nameof(MaxRecordBytes), MaxRecordBytes, 1024, 16 * 1024 * 1024, " bytes");
        Within(nameof(MaxStreamsPerTransaction), MaxStreamsPerTransaction, 2, 1_000);
        Within(nameof(MaxRequestsInFlight), MaxRequestsInFlight, 1, int.MaxValue);
        Within(nameof(LedgerBytes), LedgerBytes, 1024 * 1024, long.MaxValue, " bytes");
        Within(nameof(LowDiskBytes), LowDiskBytes, 0, long.MaxValue, " bytes");
        Within(nameof(MaxTracesPerSecond), MaxTracesPerSecond, 0, int.MaxValue);
        Within(nameof(HandlerTimeout), (long)HandlerTimeout.TotalMilliseconds, 100, int.MaxValue, " ms");
        Within(nameof(RequestTimeout), (long)RequestTimeout.TotalMilliseconds, 100, 60 * 60 * 1000, " ms");
        Within(nameof(FinalizeUpgradeAfter), (long)(FinalizeUpgradeAfter?.TotalMilliseconds ?? 0), 0, 365L * 24 * 60 * 60 * 1000, " ms");
        Within(nameof(OwnershipTimeout), (long)OwnershipTimeout.TotalMilliseconds, 0, 24 * 60 * 60 * 1000, " ms");
    }

    private void ValidateMemoryBudget()
    {
        var limit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        if (MemoryBudget < 16 << 20 || MemoryBudget > limit)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The option {nameof(DaybookOptions)}.{nameof(MemoryBudget)} is {MemoryBudget} bytes; it must be at least 16 MiB, and at " +
                $"most the {limit >> 20} MiB that this process may use. Leave it unset to follow that limit.");
    }

    private static void Within(string option, long value, long least, long greatest, string unit = "")
    {
        if (value < least || value > greatest)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The option {nameof(DaybookOptions)}.{option} is {value}{unit}; it must be between {least} and {greatest}{unit}." +
                (unit == " ms" && value >= TimeSpan.MillisecondsPerDay ? ReadAsDays : ""));
    }
}
