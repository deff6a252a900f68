using System.Collections.Concurrent;
using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Reactions;

/// <summary>Runs a reaction. Its progress is recorded record by record: what was reacted to is not delivered again because something after
/// it failed.</summary>
internal sealed partial class ReactionWriter(ProjectionId id, IReaction reaction, ReactionStart start, ICheckpoints checkpoints,
    TimeProvider time, Scheduler scheduler)
    : SideEffectWriter(id, start, checkpoints, scheduler)
{
    private readonly Promise<IDaybook> _book = new(scheduler);
    private readonly ConcurrentDictionary<PartitionId, Position> _parkedAt = new();

    /// <summary>Few, since the progress that people and waiters see moves with each batch.</summary>
    public override int BatchRecords => 128;

    /// <summary>Until then the reaction waits.</summary>
    internal override void Bind(IReactingBook book) => _book.TrySetResult(book);

    protected override async ValueTask EffectAsync(ProjectionBatch batch, Progress progress, CancellationToken cancellationToken)
    {
        for (var at = 0; at < batch.Events.Count;)
        {
            var offset = batch.Events[at].Recorded.Position.Offset;
            var end = at + 1;
            while (end < batch.Events.Count && batch.Events[end].Recorded.Position.Offset == offset)
                end++;
            if (offset >= progress.Next && await ReactAsync(batch.Events, at, end, cancellationToken).ConfigureAwait(false))
                await AdvanceAsync(batch, progress, offset.Plus(1)).ConfigureAwait(false);
            at = end;
        }
    }

    /// <summary>Reacts to the events of one record.</summary>
    /// <returns>Whether there was any of concern.</returns>
    private async ValueTask<bool> ReactAsync(IReadOnlyList<ProjectedEvent> events, int at, int end, CancellationToken cancellationToken)
    {
        var any = false;
        for (; at < end; at++)
        {
            var projected = events[at];
            try
            {
                if (!reaction.Concerns(projected))
                    continue;
                any = true;
                cancellationToken.ThrowIfCancellationRequested();
                var book = await _book.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
                var context = ContextOf(projected, book);
                using var activity = BookTelemetry.React(Name, projected.Recorded);
                using var current = CurrentReaction.Enter(context);
                await ReactAsync(context, cancellationToken).ConfigureAwait(false);
                await LogUnrecordedAsync(context, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception error) when (!(error is OperationCanceledException && cancellationToken.IsCancellationRequested))
            {
                var meaning = Meaning(projected.Recorded, error);
                if (meaning is PoisonEventException)
                    _parkedAt[projected.Recorded.Position.Partition] = projected.Recorded.Position;
                throw meaning;
            }
        }
        return any;
    }

    /// <summary>An operator's retry begins a new chain of commands: otherwise one that was stopped as endless could only be
    /// skipped.</summary>
    private ReactionContext ContextOf(ProjectedEvent projected, IDaybook book)
    {
        var recorded = projected.Recorded;
        var context = new ReactionContext(projected, IdempotencyId.Of(Name, recorded), book)
        {
            IsResumed = _parkedAt.TryGetValue(recorded.Position.Partition, out var parked) && parked == recorded.Position,
        };
        if (!context.IsResumed)
            context.FromEvent = context.FromEvent with { Headers = CommandChain.After(recorded.Metadata) };
        return context;
    }

    /// <summary>The book does not record a rejection by a behavior, so the log is its only trace.</summary>
    private async ValueTask LogUnrecordedAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        foreach (var (command, commandId, reason) in context.Rejections?.ToArray() ?? [])
        {
            try
            {
                if (Logger.IsEnabled(LogLevel.Warning)
                    && await context.Book.OutcomeOfAsync(commandId, cancellationToken: cancellationToken).ConfigureAwait(false) is null)
                    LogUnrecorded(Logger, command.Name, Name, context.Recorded.Position, reason);
            }
            catch (Exception e) when (e is DaybookException or OperationCanceledException)
            {
                // The reaction has done its work, which must not be repeated for the sake of a log line.
            }
        }
    }

    /// <exception cref="TimeoutException">The deadline has passed.</exception>
    private async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        if (reaction.Deadline is var span && span == Timeout.InfiniteTimeSpan)
        {
            await reaction.ReactAsync(context, cancellationToken).ConfigureAwait(false);
            return;
        }
        using var late = new CancellationTokenSource(span, time);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            await reaction.ReactAsync(context, ended.Token).AsTask().WaitAsync(ended.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (late.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"It did not end before its deadline of {span.TotalSeconds:0.###} s.", e);
        }
    }

    private DaybookException Meaning(RecordedEvent recorded, Exception error) => reaction.IsTransient(error)
        ? new DaybookException(ErrorCode.Unavailable,
            $"Reaction '{Name}' did not get through with event '{recorded.Type}' at {recorded.Position} of stream " +
            $"'{recorded.Stream}': {ExceptionText.Of(error)}", error)
        : new PoisonEventException(Projection.Name, recorded, error);

    [LoggerMessage(1117, LogLevel.Warning,
        "A behavior rejected the command {Command} that reaction '{Reaction}' sent for the event at {Position}: {Reason}")]
    private static partial void LogUnrecorded(ILogger logger, string command, string reaction, Position position, string reason);
}
