using System.Collections.Concurrent;
using Daybook.Core.Consumers;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Reactions;

/// <summary>A reaction, an outlet, or the sender of timers. A <see cref="ProjectionRunner"/> runs it on each partition.</summary>
/// <param name="id">Its name, with the prefix of reactions.</param>
/// <param name="start">Where it starts while it has no progress.</param>
/// <param name="checkpoints">Its progress in the sink; null if every owner starts at its takeover.</param>
/// <param name="scheduler">Runs those who wait for its start.</param>
internal abstract class SideEffect(ProjectionId id, ReactionStart start, ICheckpoints? checkpoints, Scheduler scheduler) : ISideEffect
{
    private readonly ConcurrentDictionary<PartitionId, bool> _started = new();
    private readonly Signal _changed = new(scheduler);

    public ProjectionId Id => id;

    ProjectionId IProjectionWriter.Projection => id;

    public ReactionStart Start => start;

    /// <inheritdoc cref="ReactionAttribute.InOrder"/>
    public bool InOrder { get; init; }

    /// <summary>Its last runs in this process, if it is <see cref="InOrder"/>.</summary>
    public ConcurrentDictionary<PartitionId, EffectTurns> Turns { get; } = new();

    public ICheckpoints? Checkpoints => checkpoints;

    public abstract ConsumerKind Kind { get; }

    public virtual string JobName => Kind.Name;

    /// <summary>How many records it reads at a time.</summary>
    public virtual int BatchRecords => 1024;

    /// <summary>A batch takes at most one of this many parts of the working share of memory.</summary>
    public virtual int BatchParts => 32;

    /// <summary>Which events it gets, unless its registration knows better.</summary>
    public virtual EventAudience Audience => EventAudience.Default;

    /// <summary>Keeps its progress in the book; null where only the sink has it.</summary>
    public BookProgress? InBook { get; set; }

    public ILogger Logger { get; set; } = NullLogger.Instance;

    public string Name { get; } = id.Name[ProjectionId.ReactionPrefix.Length..];

    public virtual BatchSource BatchesOf(RunnerSetup setup) => new EffectBatches(setup, this);

    /// <summary>Creates its part of a run. Does no I/O.</summary>
    public abstract PartitionEffect On(EffectRun run);

    /// <summary>Sets the book that commands go to.</summary>
    public virtual void Bind(IReactingBook book)
    {
    }

    /// <summary>Names the book whose events it gets, before it is started on any partition.</summary>
    public virtual void Identify(Guid book)
    {
    }

    /// <summary>
    /// Waits until it has started on each partition of a book that is being opened. If the book keeps its start, this only gives it the
    /// chance to adopt the sink's checkpoint, so a sink that fails or does not answer ends the wait.
    /// </summary>
    public async Task StartedAsync(int partitions, CancellationToken cancellationToken)
    {
        if (start != ReactionStart.Now)
            return;
        var started = _changed.WaitForAsync(() => _started.Count >= partitions, cancellationToken).AsTask();
        await (InBook?.WaitForSinkAsync(started) ?? started).ConfigureAwait(false);
    }

    /// <summary>Nobody has to wait for its start on a partition any more.</summary>
    public void NoteStarted(PartitionId partition)
    {
        if (_started.TryAdd(partition, true))
            _changed.Raise();
    }

    /// <summary>Makes its progress so far safe from a power loss and from the loss of the sink.</summary>
    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        if (checkpoints is not null)
            await checkpoints.FlushAsync(cancellationToken).ConfigureAwait(false);
        if (InBook is { } book)
            await book.FlushAsync(cancellationToken).ConfigureAwait(false);
    }
}
