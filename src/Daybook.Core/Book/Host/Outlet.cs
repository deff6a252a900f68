using Daybook.Core.Common;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Publishes the events of each partition outside the book. The book runs it like a reaction: it keeps the checkpoints, retries, and parks
/// at a <see cref="PoisonEventException"/>.
/// </summary>
/// <param name="selector">The application's code that selects what to publish; it returns null for the other events.</param>
internal abstract partial class Outlet(Func<ProjectedEvent, object?> selector)
{
    private readonly EventAudience _published = EventAudience.Of(selector.Method) with { Probe = new(each => selector(each) is not null) };
    private ProjectionRunnerContext? _context;
    private int _mergedPartitions;

    /// <summary>The id of the book; known before the first partition is claimed.</summary>
    protected Guid BookId { get; private set; }

    /// <summary>The book's supervisor; known before the first partition is claimed.</summary>
    protected JobSupervisor Jobs => _context!.Jobs;

    /// <summary>Registers an outlet.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="name">The outlet's name, without the prefix of reactions.</param>
    /// <param name="kind">The class that error messages name.</param>
    /// <param name="start">Where it starts while it has no checkpoint.</param>
    /// <param name="create">Gets the outlet's id, the number of partitions, the scheduler and the clock, each time the book is
    /// opened.</param>
    /// <param name="inOrder">See <see cref="ReactionAttribute.InOrder"/>.</param>
    public static DaybookBuilder Add(DaybookBuilder builder, string name, Type kind, ReactionStart start,
        Func<ProjectionId, int, Scheduler, TimeProvider, Outlet> create, bool inOrder = false)
    {
        builder.HasOutlets = true;
        return builder.AddSideEffects(name, kind, start, (id, checkpoints, parts) =>
        {
            var outlet = create(id, builder.Options.Partitions, parts.Scheduler, parts.Time);
            outlet._mergedPartitions = inOrder ? builder.Options.Partitions : 0;
            return new Publishing(outlet, id, start, checkpoints, parts.Scheduler) { InOrder = inOrder };
        });
    }

    /// <summary>For an event of a batch, how many events readers get of its whole command; null if its record does not tell.</summary>
    protected static Func<RecordedEvent, int?> EventCountsIn(ProjectionBatch batch)
    {
        var ofRecords = batch.Events.Where(each => !EngineEvents.Has(each.Recorded.Type)).CountBy(each => each.Recorded.Position.Offset)
            .ToDictionary();
        return recorded => recorded.Metadata.Size switch
        {
            { IsBranch: false } => ofRecords.GetValueOrDefault(recorded.Position.Offset),
            { Events: > 0 and var stored } => stored,
            _ => null,
        };
    }

    /// <inheritdoc cref="BookTelemetry.Publish"/>
    protected static SpanPlan? SpanOf(string name, PartitionId partition, IEnumerable<RecordedEvent> events, CancellationToken stopping) =>
        BookTelemetry.Publish(name, partition, events, stopping);

    /// <summary>Whether an event may be published. Batches also contain the engine's own events: earlier releases published those, so the
    /// last message at a broker may be one.</summary>
    protected bool MayPublish(ProjectedEvent projected, ProjectionId outlet) =>
        _published.MayGet(projected.Recorded) && !EngineEvents.IsEarlyErasure(projected.Recorded, _mergedPartitions)
        && _published.Admit(projected, outlet.Name, _context!.Logger) is not null;

    /// <inheritdoc cref="IEventDecoder.IsOfDeletedTenant"/>
    protected bool IsOfDeletedTenant(string stream, string? tenant) => _context!.Decoder.IsOfDeletedTenant(stream, tenant);

    /// <summary>Whether a later owner has taken over the feed's journal. Outside a book, that is assumed.</summary>
    protected async ValueTask<bool> HasSuccessorAsync(IEventFeed feed, CancellationToken cancellationToken) =>
        _context!.Book is not { } book
        || (await book.Storage.ReadJournalAsync(feed.Partition, cancellationToken).ConfigureAwait(false))?.Epoch > feed.Epoch;

    /// <summary>Waits until no other process can own a partition. Await it again before publishing if other calls came between.</summary>
    protected ValueTask AwaitLeaseAsync(IEventFeed feed, CancellationToken cancellationToken) =>
        EffectRun.AwaitLeaseAsync(feed, _context!, cancellationToken);

    /// <summary>Claims a partition at the destination, after the sink has accepted the epoch.</summary>
    /// <returns>The last message there; null if there is none.</returns>
    protected abstract ValueTask<(JournalOffset Offset, Guid Id)?> ClaimAsync(IEventFeed feed, CancellationToken cancellationToken);

    /// <summary>Publishes the events of a batch that come after the last message at the destination.</summary>
    /// <returns>The last message there; null if there is none.</returns>
    protected abstract ValueTask<(JournalOffset Offset, Guid Id)?> PublishAsync(ProjectionBatch batch, CancellationToken cancellationToken);

    /// <summary>Is cancelled when the destination is found to have lost messages since the partition was claimed.</summary>
    protected abstract CancellationToken LossIn(PartitionId partition);

    /// <summary>Releases what this epoch or an earlier one has claimed. Never throws.</summary>
    protected abstract ValueTask ReleaseAsync(PartitionId partition, Epoch epoch);

    [LoggerMessage(1304, LogLevel.Warning,
        "The broker has lost messages of outlet '{Outlet}': partition {Partition} was published up to offset {Published}, and the last " +
        "message is at offset {Last}. Later events will be published again")]
    private static partial void LogLost(ILogger logger, string outlet, PartitionId partition, long published, JournalOffset last);

    [LoggerMessage(1305, LogLevel.Warning,
        "The broker has no messages from outlet '{Outlet}' for partition {Partition}, which was published up to offset {Published}. They " +
        "have expired or were lost, and will not be published again")]
    private static partial void LogEmpty(ILogger logger, string outlet, PartitionId partition, long published);

    private sealed class Publishing(Outlet outlet, ProjectionId id, ReactionStart start, ICheckpoints checkpoints, Scheduler scheduler)
        : SideEffect(id, start, checkpoints, scheduler)
    {
        public override ConsumerKind Kind => ConsumerKind.Outlet;

        public override EventAudience Audience => outlet._published with { GetsEngineEvents = true, GetsForeignEvents = true };

        public override void Identify(Guid book) => outlet.BookId = book;

        public override PartitionEffect On(EffectRun run)
        {
            outlet._context = run.Context;
            return new PublishedPartition(outlet, Name, run);
        }
    }

    private sealed class PublishedPartition(Outlet outlet, string name, EffectRun run) : PartitionEffect
    {
        public override CancellationToken Loss => outlet.LossIn(run.Feed.Partition);

        /// <summary>What is stored stays as it is, so a loss is found again until it is made up for.</summary>
        public override async ValueTask<JournalOffset> ResumeAsync(CancellationToken cancellationToken)
        {
            await run.AwaitLeaseAsync(cancellationToken).ConfigureAwait(false);
            var next = ResumeAt(await outlet.ClaimAsync(run.Feed, cancellationToken).ConfigureAwait(false), run.Progress.Furthest);
            run.Progress.Rewind(next);
            run.Progress.Finish(next);
            return next;
        }

        public override async ValueTask TakeAsync(ProjectionBatch batch, CancellationToken cancellationToken)
        {
            if (batch.Events.Count > 0)
                await run.AwaitLeaseAsync(cancellationToken).ConfigureAwait(false);
            var last = await outlet.PublishAsync(batch, cancellationToken).ConfigureAwait(false);
            var hasEffect = last?.Offset >= batch.First;
            if (hasEffect)
                run.Progress.NoteEffect(batch.First);
            run.Progress.Stored.InBook?.Advance(batch.Next, hasEffect,
                last is var (offset, message) && offset < batch.Next ? new PublishedMessage(offset.Value, message) : null);
            run.Progress.Finish(batch.Next);
            await run.WaitForAsync(() => !run.Progress.HasUnstoredEffects, cancellationToken).ConfigureAwait(false);
        }

        public override ValueTask DisposeAsync() => outlet.ReleaseAsync(run.Feed.Partition, run.Feed.Epoch);

        private JournalOffset ResumeAt((JournalOffset Offset, Guid Id)? found, JournalOffset next)
        {
            if (run.Progress.Stored.InBook?.Current is not var (from, published))
                return next;
            if (found is not { } last)
            {
                if (published is { } gone)
                    LogEmpty(run.Effect.Logger, name, run.Feed.Partition, gone.Offset);
                return next;
            }
            var isLost = published is { } known && last.Offset.Value <= known.Offset && last.Id != known.Id;
            if (isLost)
                LogLost(run.Effect.Logger, name, run.Feed.Partition, published!.Value.Offset, last.Offset);
            // Where the sink is ahead of the book, only the broker can tell what it has.
            from = isLost || last.Offset > from ? last.Offset : from;
            return from < next ? from : next;
        }
    }
}
