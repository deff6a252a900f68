using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Diagnostics;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Calls the code of a reaction, with its context, its deadline and its trace.</summary>
internal sealed class ReactionCaller(string name, IReaction reaction, TimeProvider time, Scheduler scheduler)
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
    /// <param name="projected">The event.</param>
    /// <param name="delivery">Its attempts so far.</param>
    /// <param name="slots">Limits the concurrent calls.</param>
    /// <param name="checkLease">Is awaited right before the call.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    public async ValueTask CallAsync(
        ProjectedEvent projected, Delivery delivery, Slots slots, LeaseGuard checkLease, CancellationToken cancellationToken)
    {
        var book = await BookAsync(cancellationToken).ConfigureAwait(false);
        book.Ambient.LeaveAll(); // a dead letter is replayed in the context of whoever asked for it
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
        await checkLease(cancellationToken).ConfigureAwait(false);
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
        catch (Exception e)
        {
            current.Mask(e);
            if (!projected.IsTentative || cancellationToken.IsCancellationRequested || TransientErrors.Is(e))
                throw;
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"It threw at an EventRedacted: {ExceptionText.Of(e)} If it should handle redactions, fix it, and add " +
                "[ReceivesEngineEvents(typeof(EventRedacted))] to its class. Otherwise add [ReceivesEngineEvents].", e);
        }
    }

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
            Settle = (step, token) => whole.SettleAsync(step, scope, token),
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
}
