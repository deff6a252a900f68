using Daybook.Core.Log;

namespace Daybook.Projections;

/// <summary>What a <see cref="ProjectionRunner"/> and its <see cref="BatchSource"/> share.</summary>
/// <param name="build">What they run.</param>
/// <param name="site">The partition whose owner runs it.</param>
/// <param name="context">What they share with other runners.</param>
/// <param name="random">Spreads the pauses.</param>
internal sealed class RunnerSetup(ProjectionBuild build, HostedPartition site, ProjectionRunnerContext context, Random random)
{
    private volatile ProjectionBuild _build = build;
    private volatile bool _hasCaughtUp;

    /// <summary>The writer stays the same; the rest changes when readers are switched.</summary>
    public ProjectionBuild Build
    {
        get => _build;
        set => _build = value;
    }

    public IProjectionWriter Writer => _build.Writer;

    public ProjectionRunnerContext Context => context;

    public HostedPartition Site => site;

    public EventAudience Audience { get; } = EventAudience.In(context, build.Writer.Projection.Name);

    public Random Random => random;

    /// <summary>Null unless the runner reads all partitions.</summary>
    public BuildLead? Lead { get; init; }

    /// <summary>Is awaited before each claim.</summary>
    public required Func<CancellationToken, ValueTask> BeforeClaim { get; init; }

    public RunnerMachine Machine { get; } = new(build.Writer.Projection, site.Id);

    /// <summary>Cancelled when the host stops, or the run cannot continue. Set before the first step.</summary>
    public CancellationToken Ending { get; set; }

    /// <summary>The token of its job, which is cancelled a moment before <see cref="Ending"/>. Set before the first step.</summary>
    public CancellationToken Stopping { get; set; }

    /// <summary>Why an operator has paused the consumer; null if none has. A paused runner loads its checkpoint, and then waits until
    /// another runner replaces it.</summary>
    public string? Pause { get; init; }

    /// <inheritdoc cref="ProjectionRunner.Guard"/>
    public CheckpointGuard? Guard { get; init; }

    /// <summary>Null for anything but a read model of the application in a book.</summary>
    public Completeness? Completeness { get; init; }

    /// <summary>Null for anything but a read model of the application in a book.</summary>
    public OrderReport? Order { get; init; }

    /// <summary>True from just before the sink is notified that the end of the journal was reached.</summary>
    public bool HasCaughtUp
    {
        get => _hasCaughtUp;
        set => _hasCaughtUp = value;
    }

    /// <summary>What slows the runner down at the moment; null for nothing.</summary>
    public ProjectionPace? Pace => _hasCaughtUp ? null : _build.Pace;

    /// <summary>The epoch with which the runner claims the read model, given the feed of its partition.</summary>
    public Epoch ClaimOn(IEventFeed feed) => Lead?.ClaimOf(feed.Epoch) ?? feed.Epoch;

    /// <summary>A stand-in may know less of the journal than the checkpoint's writer, so it never reports records as lost.</summary>
    public ValueTask DisownAsync(PartitionId lost, Epoch epoch, JournalOffset head, CancellationToken stop) =>
        !_build.IsStandIn ? Writer.DisownAsync(lost, epoch, head, stop) : throw new DaybookException(ErrorCode.Unavailable,
            $"The checkpoint of projection {Writer.Projection} is beyond offset {head}, up to which this process can read "
            + $"partition {lost}.");
}
