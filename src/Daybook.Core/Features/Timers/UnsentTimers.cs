using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Finds pending timers in a book that is opened without <c>AddTimers</c>. It reads a journal in the background, and only if that
/// may have the <see cref="TimerMark"/>.
/// </summary>
internal sealed class UnsentTimers(PartitionServices services, ILogger logger)
{
    private const int Records = 4096;

    private readonly ConcurrentDictionary<PartitionOwner, ProjectionStatus> _found = new();

    private EventCodec Codec => services.Models.Now.Codec;

    /// <summary>The sender of timers as parked, on each partition that has pending ones.</summary>
    public IEnumerable<ProjectionStatus> Status => _found.Values.OrderBy(status => status.Partition);

    public void Watch(PartitionOwner owner)
    {
        if (owner.OwnStreamAtTakeover is { } own)
            _ = WatchAsync(owner, own, services.Closing.Token);
    }

    private async Task WatchAsync(PartitionOwner owner, StreamView own, CancellationToken closing)
    {
        await services.Scheduler.YieldAsync().ConfigureAwait(false);
        try
        {
            var events = owner.Reads.Streams.BackwardsAsync(services.Map.OwnStreamOf(owner.Id).Value, own, own.Version, closing);
            var isMarked = await TimerMark.IsInAsync(events, closing).ConfigureAwait(false);
            if (isMarked == false)
                return;
            // The only other events of that stream are erasures of personal data.
            if (owner.Journal.Manifest.Start.Value > 0 && (isMarked ?? !Codec.Transforms))
                logger.TimersUnknown(owner.Id, "the records that may have set them were truncated");
            await FollowAsync(owner, closing).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (!closing.IsCancellationRequested && e is not DaybookException { Code: ErrorCode.NotOwner or ErrorCode.Closed })
                logger.TimersUnknown(owner.Id, ExceptionText.Of(e));
        }
        finally
        {
            _found.TryRemove(owner, out _);
        }
    }

    /// <summary>Reads the journal, and follows it until no timer is pending: handlers may still cancel them.</summary>
    private async Task FollowAsync(PartitionOwner owner, CancellationToken closing)
    {
        var (pending, next) = (new PendingTimers(), owner.Journal.Manifest.Start);
        for (var hasChanged = true; pending.All.Count > 0 || next < owner.Feed.TakenOverAt;)
        {
            var batch = await owner.Feed.ReadAsync(next, Records, closing).ConfigureAwait(false);
            foreach (var recorded in batch.Events.Where(EventAudience.Timers.Gets))
            {
                var body = Codec.Read(recorded.Type, recorded.Data.Span);
                pending.Apply(recorded, body is CommandScheduled timer ? timer with { Body = [] } : body); // there may be millions
                hasChanged = true;
            }
            next = batch.Next;
            if (hasChanged && pending.All.Count > 0 && next >= owner.Feed.TakenOverAt)
            {
                Report(owner, pending, next);
                hasChanged = false;
            }
        }
    }

    private void Report(PartitionOwner owner, PendingTimers pending, JournalOffset next)
    {
        var (setBy, first) = pending.All.MinBy(each => each.Timer.At);
        var reason = $"AddTimers() was not called on the builder of the book. Pending timers: {pending.All.Count}; the first is " +
            $"'{first.Name}' of '{setBy.Stream}', due at {first.At:u}. Call AddTimers(), or cancel them.";
        if (!_found.ContainsKey(owner))
            logger.TimersUnsent(owner.Id, reason);
        _found[owner] = new ProjectionStatus
        {
            Projection = TimerWriter.Id,
            Partition = owner.Id,
            Epoch = owner.Feed.Epoch,
            State = ProjectionState.Parked,
            Checkpoint = next,
            Head = next,
            Error = reason,
            Code = ErrorCode.InvalidArgument,
            ParkedAt = setBy,
        };
    }
}
