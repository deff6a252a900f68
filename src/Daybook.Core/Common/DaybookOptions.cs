namespace Daybook;

/// <summary>How a book behaves, set by <see cref="DaybookBuilder.Configure"/>. Checked when the book is built. Copied,
/// so later changes have no effect.</summary>
public sealed partial class DaybookOptions
{
    /// <summary>
    /// The number of partitions on which streams are hashed; 1 to 4,096. Default 8. Fixed for ever when the book is first opened: a book
    /// opened with another number is refused.
    /// </summary>
    public int Partitions { get; set; } = 8;

    /// <summary>The rule of <see cref="PlacementExtensions.UsePlacement"/>; null if the application has not chosen one.</summary>
    internal PlacementRule? Placement { get; set; }

    /// <summary>Whether a repartitioning accepts a rule with parts that match no stream.</summary>
    internal bool AllowsUnmatchedPlacement { get; set; }

    /// <summary>
    /// For how long a retry finds the first outcome of its command, at any rate of commands; zero to 36,500 days. Default 1 d. A later
    /// retry may count as a new command. The commands of reactions and timers are remembered for ever.
    /// </summary>
    public TimeSpan CommandRetention { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Where the book looks for an earlier use of a command's id. Default <see cref="CommandIdScope.Automatic"/>: in all partitions, except
    /// for some commands on silos and spread replicas. Give all processes that own partitions the same value.
    /// </summary>
    public CommandIdScope CommandIdScope { get; set; }

    /// <summary>
    /// How many bytes a process uses for what the book keeps in memory: caches, command windows, batches and queues; from
    /// 16 MiB to the heap's limit, which follows that of the container. Default null: 60 % of that limit. <see cref="CommandWindow"/>,
    /// <see cref="CommandFilterBytes"/> and <see cref="CachedStates"/> are lowered to fit, unless you change them.
    /// </summary>
    public long? MemoryBudget { get; set; }

    /// <summary>
    /// How many of its last commands each partition keeps in memory, and remembers even past <see cref="CommandRetention"/>; 1,000 to
    /// 10,000,000. Default 250,000. Each takes about 80 bytes.
    /// </summary>
    public int CommandWindow { get; set; } = 250_000;

    /// <summary>
    /// How many bytes a process uses for the filters of the command ids that have left the window; at least 0. Default 192 MiB. Each random
    /// id takes about 2 bytes. Beyond the limit, a new command with such an id costs reads of the ledger store. Time-ordered ids need none.
    /// </summary>
    public long CommandFilterBytes { get; set; } = 192L * 1024 * 1024;

    /// <summary>How many folded states each partition keeps in memory; at least 16. Default 100,000. Unless you change it, fewer are kept
    /// if they are large, and up to a third more that were used only once.</summary>
    public int CachedStates { get; set; } = 100_000;

    /// <summary>The number of events of a stream after which its state is written as a snapshot; 0 for never. Default 200. A state of more
    /// than 16 KiB also waits for one event per 128 bytes, or until its stream has grown by half. A snapshot comes earlier if the events
    /// are scattered or large, and so costly to load.</summary>
    public int SnapshotEvery { get; set; } = 200;

    /// <summary>
    /// The number of records of a partition after which a recovery point is taken; it bounds what a takeover must replay. A book that is
    /// closed takes one earlier if that makes the next opening read less. At least 1,000. Default 500,000. Unless you change it, a
    /// book at level 0.3.0 takes one after about 180,000, or more with a larger <see cref="CommandWindow"/>.
    /// </summary>
    public int RecoveryPointEvery { get; set; } = 500_000;

    /// <summary>The largest record, that is all events of a command in one partition, in bytes; 1 KiB to 16 MiB. Default 1 MiB.</summary>
    public int MaxRecordBytes { get; set; } = 1024 * 1024;

    /// <summary>How many aggregates one command or read may name; 2 to 1,000. Default 100.</summary>
    public int MaxStreamsPerTransaction { get; set; } = 100;

    /// <summary>How many requests may be in flight before further ones are refused as overloaded; at least 1. Default 100,000; 10,000 in a
    /// client of silos, which take about a second for as many.</summary>
    public int MaxRequestsInFlight { get; set; } = 100_000;

    /// <summary>
    /// How long a command waits in a cluster, and how long any request is sent again while its partition has no owner, moves or does not
    /// answer; 100 ms to an hour. Default 10 s, longer than a killed silo keeps its leases. After it a command is refused, or in doubt when
    /// an attempt may have been decided. Without a cluster, commands have no timeout.
    /// </summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The number of bytes after which a journal continues in a new ledger; at least 1 MiB. Default 256 MiB.</summary>
    public long LedgerBytes { get; set; } = 256L * 1024 * 1024;

    /// <summary>How long a handler may take before its partition abandons it and recovers without it; at least 100 ms.
    /// Default 5 s.</summary>
    public TimeSpan HandlerTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long <see cref="DaybookBuilder.OpenAsync"/> waits for a book that another process owns before it fails as
    /// <see cref="ErrorCode.NotOwner"/>; from zero to a day. Default 30 s, longer than a killed owner keeps its leases. A host does not
    /// wait for it. A folder that another process uses is an error immediately (<see cref="ErrorCode.AlreadyInUse"/>);
    /// <see cref="DaybookBuilder.Start"/> waits for it.
    /// </summary>
    public TimeSpan OwnershipTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether a host starts although the book cannot be owned here yet, because another process owns it, its folder is in use or a server
    /// is down: it then stands by, serves read models, refuses commands as <see cref="ErrorCode.NotOwner"/>, and takes over by itself.
    /// Default true. False lets the start of the host fail as <see cref="DaybookBuilder.OpenAsync"/> does,
    /// for programs that run one task and end.
    /// </summary>
    public bool StandBy { get; set; } = true;

    /// <summary>
    /// Whether a standby or replica follows the journals while another process owns the book, so that it has little to read when it takes
    /// over. Default true. Each such process then reads all that the owner writes, and keeps the command windows and recent heads in
    /// memory.
    /// </summary>
    public bool WarmStandby { get; set; } = true;

    /// <summary>
    /// With how many free bytes the disk of the ledgers counts as almost full: the health checks tagged <c>progress</c> are red then; 0 for
    /// never. Default 1 GiB. Only the disk of this machine is looked at, not those of bookies.
    /// </summary>
    public long LowDiskBytes { get; set; } = 1L << 30;

    /// <summary>
    /// How many commands a second may begin a trace of their own, where somebody listens to traces; 0 for none. Default 100. At full load,
    /// 1,000 of them would cost the book 5 to 8 % of its commands. Those that are sent within an activity, such as that of an HTTP
    /// request, always belong to it, and metrics count every command.
    /// </summary>
    public int MaxTracesPerSecond { get; set; } = 100;

    /// <summary>
    /// Finalizes an upgrade of Daybook automatically, once this process has seen no process of an older release for this long. After that
    /// you cannot roll Daybook back. A restart begins the wait again. Default null: the book keeps its level until an operator finalizes.
    /// </summary>
    public TimeSpan? FinalizeUpgradeAfter { get; set; }

    private const string ReadAsDays =
        " In a setting, .NET reads '20' as 20 days and '24:00:00' as 24 days. Write '00:00:20' or '1.00:00:00'.";

    /// <summary>Checks every option.</summary>
    /// <exception cref="DaybookException">One is out of its range (<see cref="ErrorCode.InvalidArgument"/>);
    /// the message names it.</exception>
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
