using System.Reflection;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// Publishes the events of each partition outside the book. The book runs it like a reaction: it keeps the checkpoints, retries, and parks
/// at a <see cref="PoisonEventException"/>.
/// </summary>
/// <param name="selector">The application's code that selects what to publish.</param>
internal abstract class Outlet(MethodInfo selector)
{
    private readonly EventAudience _published = EventAudience.Of(selector);

    /// <summary>The id of the book; known before the first partition is claimed.</summary>
    protected Guid BookId { get; private set; }

    /// <summary>Registers an outlet.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="name">The outlet's name, without the prefix of reactions.</param>
    /// <param name="kind">The class that error messages name.</param>
    /// <param name="start">Where it starts while it has no checkpoint.</param>
    /// <param name="create">Gets the outlet's id and the number of partitions, each time the book is opened.</param>
    public static DaybookBuilder Add(
        DaybookBuilder builder, string name, Type kind, ReactionStart start, Func<ProjectionId, int, Outlet> create) =>
        builder.AddSideEffects(name, kind,
            (id, checkpoints, parts) => new Writer(create(id, builder.Options.Partitions), id, start, checkpoints, parts.Scheduler));

    /// <summary>Whether an event may be published. Batches also contain the engine's own events: earlier releases published those, so the
    /// last message at a broker may be one.</summary>
    protected bool MayPublish(RecordedEvent recorded) => _published.Gets(recorded);

    /// <summary>Claims a partition at the destination, after the sink has accepted the epoch.</summary>
    protected abstract ValueTask ClaimAsync(IEventFeed feed, CancellationToken cancellationToken);

    /// <summary>Publishes the events of a batch from the checkpoint on.</summary>
    protected abstract ValueTask PublishAsync(ProjectionBatch batch, JournalOffset checkpoint, CancellationToken cancellationToken);

    /// <summary>Releases what this epoch or an earlier one has claimed. Never throws.</summary>
    protected abstract ValueTask ReleaseAsync(PartitionId partition, Epoch epoch);

    private sealed class Writer(Outlet outlet, ProjectionId id, ReactionStart start, ICheckpoints checkpoints, Scheduler scheduler)
        : SideEffectWriter(id, start, checkpoints, scheduler)
    {
        public override int BatchRecords => 1024;

        internal override EventAudience Audience => outlet._published with { GetsEngineEvents = true, GetsForeignEvents = true };

        public override ValueTask EndAsync(PartitionId partition, Epoch epoch) => outlet.ReleaseAsync(partition, epoch);

        internal override void Identify(Guid book) => outlet.BookId = book;

        protected override ValueTask ClaimAsync(IEventFeed feed, CancellationToken cancellationToken) =>
            outlet.ClaimAsync(feed, cancellationToken);

        protected override ValueTask EffectAsync(ProjectionBatch batch, Progress progress, CancellationToken cancellationToken) =>
            outlet.PublishAsync(batch, progress.Next, cancellationToken);
    }
}
