using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Diagnostics;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Reactions;

/// <summary>Calls the code of a reaction, with its context, its deadline and its trace.</summary>
internal sealed partial class ReactionCaller(string name, IReaction reaction, TimeProvider time, Scheduler scheduler, Func<ILogger> logger)
{
    private readonly Promise<IReactingBook> _book = new(scheduler);

    /// <summary>The reaction's name, without its prefix.</summary>
    public string Name => name;

    /// <summary>Returns the steps that other releases may have sent in place of its own.</summary>
    public Func<IEnumerable<LostStep>> LostSteps { get; init; } = static () => [];

    public void Bind(IReactingBook book) => _book.TrySetResult(book);

    public Task<IReactingBook> BookAsync(CancellationToken cancellationToken) => _book.Task.WaitAsync(cancellationToken);

    public bool IsTransient(Exception error) => reaction.IsTransient(error);

    public bool Concerns(ProjectedEvent projected) => reaction.Concerns(TenantEvents.Open(projected).Local);

    /// <summary>Whether an event is delivered. It is if the reaction throws when asked, so that its policy handles the failure.</summary>
    public bool MayConcern(ProjectedEvent projected)
    {
        try
        {
            return Concerns(projected);
        }
        catch (Exception)
        {
            return true;
        }
    }

    /// <summary>Makes one attempt as soon as a slot is free, and throws what the reaction throws.</summary>
    public async ValueTask CallAsync(ProjectedEvent projected, Delivery delivery, Slots slots, CancellationToken cancellationToken)
    {
        AmbientTenant.LeaveAll(); // a dead letter is replayed in the context of whoever asked for it
        var book = await BookAsync(cancellationToken).ConfigureAwait(false);
        using var slot = await slots.TakeAsync(WaitingEvents.StreamsOf(projected.Recorded), cancellationToken).ConfigureAwait(false);
        delivery.Began ??= time.GetTimestamp();
        if (!Concerns(projected))
            return;
        cancellationToken.ThrowIfCancellationRequested();
        var context = ContextOf(projected, delivery, book);
        foreach (var step in delivery.IsNew ? [] : LostSteps())
        {
            var id = context.Id.ToCommandId(step.Name);
            if (await context.Book.OutcomeOfAsync(id, cancellationToken: cancellationToken).ConfigureAwait(false) is not null)
                throw new DaybookException(ErrorCode.HandlerFailed, step.Error);
        }
        await BookTelemetry.React(name, projected.Recorded, delivery.Attempts, cancellationToken)
            .RunAsync(_ => AttemptAsync(projected, delivery, context, book, cancellationToken)).ConfigureAwait(false);
    }

    private async ValueTask AttemptAsync(
        ProjectedEvent projected, Delivery delivery, ReactionContext context, IReactingBook book, CancellationToken cancellationToken)
    {
        using var current = CurrentReaction.Enter(new(name, projected.Recorded, context, delivery, book));
        try
        {
            await ConsumerThreads.CallAsync(scheduler, () => ReactAsync(context, book, cancellationToken)).ConfigureAwait(false);
        }
        catch (Exception e) when (projected.IsTentative && !cancellationToken.IsCancellationRequested && RejectsNotice(e, delivery))
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"The reaction threw at an EventRedacted, which it gets since it takes every event: {ExceptionText.Of(e).TrimEnd('.')}. " +
                "If it keeps copies of events, handle that notice. Otherwise add [ReceivesEngineEvents] to its class.", e);
        }
        await LogUnrecordedAsync(context, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A reaction that calls every error transient gets the remedy from its second attempt on.</summary>
    private bool RejectsNotice(Exception error, Delivery delivery) =>
        !TransientErrors.Is(error) && (delivery.Attempts > 1 || !reaction.IsTransient(error));

    /// <summary>An operator's retry begins a new chain of commands: otherwise one that was stopped as endless could only be
    /// skipped.</summary>
    private ReactionContext ContextOf(ProjectedEvent projected, Delivery delivery, IReactingBook whole)
    {
        var (scope, local) = TenantEvents.Open(projected);
        var book = scope.IsNone ? whole : whole.In(scope);
        var id = IdempotencyId.Of(name, projected.Recorded);
        var commands = delivery.Commands ??= new CommandAttempts(id, book);
        var attempt = commands.BeginAttempt();
        var context = new ReactionContext(local, id, book)
        {
            Attempt = delivery.Attempts, IsResumed = delivery.IsResumed, SendStep = SendStepAsync,
        };
        if (!context.IsResumed)
            context.FromEvent = context.FromEvent with { Headers = CommandChain.After(projected.Recorded.Metadata) };
        context.FromEvent = scope.Qualify(context.FromEvent);
        return context;

        // The context may be used where the execution context of the reaction does not flow, or after the reaction has returned.
        async ValueTask<Outcome> SendStepAsync(string step, Func<CommandId, ValueTask<Outcome>> send, CancellationToken cancellationToken)
        {
            using var cause = CommandCause.Enter(projected.Recorded.Metadata);
            return await commands.SendAsync(attempt, step, send, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <exception cref="TimeoutException">The deadline has passed.</exception>
    private async ValueTask ReactAsync(ReactionContext context, IReactingBook book, CancellationToken cancellationToken)
    {
        if (reaction.Deadline is var span && span == Timeout.InfiniteTimeSpan)
        {
            await RunAsync(context, book, cancellationToken).ConfigureAwait(false);
            return;
        }
        using var late = new CancellationTokenSource(span, time);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            await RunAsync(context, book, ended.Token).AsTask().WaitAsync(ended.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (late.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"It did not end before its deadline of {span.TotalSeconds:0.###} s.", e);
        }
    }

    /// <summary>Marks the reaction's commands and holds its event's scope until it ends, even if that is after its deadline.</summary>
    private async ValueTask RunAsync(ReactionContext context, IReactingBook book, CancellationToken cancellationToken)
    {
        using var entered = TenantScope.Of(context.FromEvent) is { IsNone: false } scope ? book.Ambient.Enter(scope) : null;
        using var cause = CommandCause.Enter(context.Recorded.Metadata);
        await reaction.ReactAsync(context, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The book does not record a rejection by a behavior, so the log is its only trace.</summary>
    private async ValueTask LogUnrecordedAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        foreach (var (command, commandId, reason) in context.Rejections?.ToArray() ?? [])
        {
            try
            {
                if (logger() is var log && log.IsEnabled(LogLevel.Warning)
                    && await context.Book.OutcomeOfAsync(commandId, cancellationToken: cancellationToken).ConfigureAwait(false) is null)
                    LogUnrecorded(log, command.Name, name, context.Recorded.Position, reason);
            }
            catch (Exception e) when (e is DaybookException or OperationCanceledException)
            {
                // The reaction has done its work, which must not be repeated for the sake of a log line.
            }
        }
    }

    [LoggerMessage(1117, LogLevel.Warning,
        "A behavior rejected the command {Command} that reaction '{Reaction}' sent for the event at {Position}: {Reason}")]
    private static partial void LogUnrecorded(ILogger logger, string command, string reaction, Position position, string reason);
}
