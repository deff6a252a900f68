using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Upgrade;
using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>What a book is started with.</summary>
internal sealed record BookPlan
{
    public required Func<CancellationToken, ValueTask<ILedgerStore>> Ledgers { get; init; }

    public required Func<CancellationToken, ValueTask<ICoordinator>> Coordinator { get; init; }

    /// <inheritdoc cref="BookSetup.OpenUnmigrated"/>
    public Func<CancellationToken, ValueTask<StoredBook?>>? OpenUnmigrated { get; init; }

    public TierFactory? Tiers { get; init; }

    /// <summary>The naming that the application has chosen; null to leave it to the book.</summary>
    public KeyNaming? KeyNaming { get; init; }

    public bool AllowsMissingKeys { get; init; }

    public bool HasOutlets { get; init; }

    public required ReadModelPlan ReadModels { get; init; }

    public required CurrentModel Models { get; init; }

    public required DaybookOptions Options { get; init; }

    public required Scheduler Scheduler { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILoggerFactory Logging { get; init; }

    public required BookSeams Seams { get; init; }

    /// <summary>The host of the book's plugins; null if it has none.</summary>
    public IBookExtension? Extension { get; init; }

    public PartitionMap Map => field ??= PartitionMap.For(Options);

    public MemoryShares Memory => field ??= MemoryShares.Of(
        Options, new(Timers: ReadModels.Names.Contains(TimerLedger.Table), Keys: Models.Now.Codec.Transforms, Tiers: Tiers is not null));

    /// <summary>Who holds how much of the memory budget.</summary>
    public MemoryAccount Account => field ??= new(Memory.Budget, Memory.WorkingBytes - CursorBytes, Scheduler, Time);

    /// <summary>The part of the working memory for what idle cursors have read ahead.</summary>
    public long CursorBytes => Memory.WorkingBytes / 8;

    /// <summary>What each partition in this process gets of the budget.</summary>
    public ProcessMemory PartitionMemory =>
        field ??= new(Memory, LimitsFor, Options.Partitions, IsSpread);

    /// <summary>Whether several processes own partitions at the same time.</summary>
    public bool IsSpread => Seams.Network is { HasOneOwner: false };

    /// <summary>Whether this process claims command ids at their homes.</summary>
    public bool ClaimsIds => Map.Count > 1 && IsSpread && Seams.ClaimsIds;

    /// <summary>Is filled by the admission, and read by the check of the read models.</summary>
    public KeptOrders KeptOrders { get; } = new();

    /// <summary>The sizes that partitions keep to at this moment.</summary>
    public PartitionLimits Limits => PartitionMemory.Now.Limits;

    /// <summary>Supervises all background work of the book.</summary>
    public JobSupervisor Jobs => field ??= new(Scheduler, Time, Logging.CreateLogger(JobSupervisor.LogCategory))
    {
        Interceptor = Seams.Steps,
    };

    public FeatureParts Features => field ??= new(Jobs);

    /// <summary>Whether it has reactions, outlets, timers or an outbox, or takes plugins, which may bring some.</summary>
    public bool HasSideEffects => ReadModels.Reactions.Count > 0 || Features.HasSideEffects || Extension is not null;

    /// <summary>The log of the book as a whole.</summary>
    public ILogger Logger => field ??= Logging.CreateLogger(LogCategories.Book);

    private PartitionLimits LimitsFor(PartitionShares shares) => Seams.Limits(new()
    {
        MaxRecordBytes = Options.MaxRecordBytes,
        SnapshotEvery = Options.SnapshotEvery,
        CachedStates = shares.CachedStates,
        CachedBytes = shares.CachedBytes,
        DirtyHeads = shares.DirtyHeads,
        UnwrittenBytes = shares.UnwrittenBytes,
        LoadsAtOnce = shares.LoadsAtOnce,
        MaxIndexLag = (int)Math.Min(shares.IndexLag, CommandIndex.MaxLag),
        BusyRate = shares.CopiesCommands ? AppendedCommands.BusyRate : int.MaxValue,
        RecoveryPointEvery = Options.RecoveryPointEvery,
        SmallPointEvery = Options.RecoveryPointEvery == new DaybookOptions().RecoveryPointEvery
            ? Math.Max(180_000, Options.CommandWindow / 25 * 18)
            : int.MaxValue,
        CommandRetention = Options.CommandRetention + (ClaimsIds ? IdClearance.Lifetime : TimeSpan.Zero),
        MaxStreams = Options.MaxStreamsPerTransaction,
        CountsEvents = HasOutlets,
        LedgerBytes = Options.LedgerBytes,
        RequestTimeout = Options.RequestTimeout,
        HandlerTimeout = Options.HandlerTimeout,
    });
}
