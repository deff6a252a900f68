using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>What all partitions of a book share.</summary>
internal sealed record PartitionServices
{
    private AsyncLock? _backfilling;
    private Candidacy? _candidacy;
    private FailedWork? _failedWork;
    private BookSequencer? _sequencer;

    public required IBookOwnership Ownership { get; init; }

    public required BookReadiness Readiness { get; init; }

    public Candidacy Candidacy => LazyInitializer.EnsureInitialized(ref _candidacy, () => new(Scheduler));

    public FailedWork FailedWork => LazyInitializer.EnsureInitialized(ref _failedWork, () => new(Scheduler.RunningClock(Time)));

    /// <summary>Why the store has stopped the book, with the remedy; null while it has not.</summary>
    public Func<DaybookException?> Stop { get; init; } = () => null;

    public BookSequencer Sequencer => _sequencer ?? LazyInitializer.EnsureInitialized(
        ref _sequencer, () => new(new SequenceClock(Time, Ownership.IsWhole), Map, Scheduler));

    public required BookClosing Closing { get; init; }

    public required CurrentModel Models { get; init; }

    public required PartitionMap Map { get; init; }

    public required ProcessMemory Memory { get; init; }

    /// <summary>The limits at this moment.</summary>
    public PartitionLimits Limits => Memory.Now.Limits;

    public required FilterBudget Filters { get; init; }

    public CommonFilters CommonFilters => LazyInitializer.EnsureInitialized(ref field, () => new(Filters));

    public required HeadMemory HeadMemory { get; init; }

    public required FilterLoader FilterLoader { get; init; }

    public ConcurrentLookups IdLookups { get; } = new();

    public required TimeProvider Time { get; init; }

    public required Scheduler Scheduler { get; init; }

    public required JobSupervisor Jobs { get; init; }

    public required ITransport Transport { get; init; }

    public required ILoggerFactory Logging { get; init; }

    /// <summary>False for a book without traces and metrics, such as that of the warm-up.</summary>
    public bool IsObserved { get; init; } = true;

    /// <summary>What the features of the book provide.</summary>
    public FeatureServices Features { get; init; } = new();

    /// <summary>Null if no partition needs the command ids of another.</summary>
    public IdDirectory? Ids { get; init; }

    public StreamGate Gate => Features.Find<StreamGate>() ?? StreamGate.Open;

    public Tombstones Tombstones => Models.Tombstones;

    /// <summary>Paces the partitions while another process owns the book; null if they do not follow its journals.</summary>
    public StandbyPace? Pace { get; init; }

    /// <summary>Lets one partition at a time read its journal for missing summaries.</summary>
    public AsyncLock Backfilling => LazyInitializer.EnsureInitialized(ref _backfilling, () => new(Scheduler));

    /// <summary>The stored states that a removal is replacing, by partition.</summary>
    public ConcurrentDictionary<PartitionId, IStaleStates> Stale { get; } = new();

    /// <summary>The names of the program's projections, reactions and outlets, for their <see cref="CheckpointBounds"/>.</summary>
    public IReadOnlyCollection<string> Consumers { get; init; } = [];

    /// <summary>Is awaited before a new owner accepts work, with its epoch and the end of its journal. If it fails, so does the
    /// takeover.</summary>
    public Func<PartitionId, Epoch, JournalOffset, CancellationToken, Task>? Arriving { get; init; }

    /// <summary>Runs the upgrade steps that a new owner needs before it accepts work. If it fails, so does the takeover.</summary>
    public Func<PartitionId, CommandIndexer, CancellationToken, ValueTask>? Replayed { get; init; }

    /// <summary>Is awaited before an owner that leaves in order releases its lease. Never throws.</summary>
    public Func<PartitionId, Task>? Leaving { get; init; }
}
