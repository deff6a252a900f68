using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>Applies the retry policy of a reaction: makes one attempt at an event, and decides what follows a failure.</summary>
internal sealed class Deliverer(ProjectionId id, ReactionCaller caller, RetryPolicy policy, TimeProvider time)
{
    public RetryPolicy Policy => policy;

    /// <inheritdoc cref="ReactionCaller.MayConcern"/>
    public bool MayConcern(ProjectedEvent projected) => caller.MayConcern(projected);

    /// <summary>Loads the dead letters, if the reaction can have any.</summary>
    public async ValueTask PrepareAsync(IEventFeed feed, CancellationToken cancellationToken)
    {
        if (policy.Then != GiveUp.DeadLetter)
            return;
        var book = await caller.BookAsync(cancellationToken).ConfigureAwait(false);
        await book.DeadLetters.LoadAsync(feed.Partition, feed.Epoch, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns when progress may pass the event: it was handled, or its dead letter is durable.</summary>
    /// <exception cref="RetryEventException">Call again after the delay.</exception>
    /// <exception cref="PoisonEventException">Call again when an operator asks for it.</exception>
    public async ValueTask DeliverAsync(ProjectedEvent projected, Delivery delivery, Slots slots, CancellationToken cancellationToken)
    {
        if (delivery.IsDeadLetter)
            return;
        try
        {
            delivery.GaveUpWith ??= await AttemptAsync(projected, delivery, slots, cancellationToken).ConfigureAwait(false);
            if (delivery.GaveUpWith is { } error)
                await GiveUpAsync(projected.Recorded, delivery, error, cancellationToken).ConfigureAwait(false);
            delivery.Restart();
            delivery.Commands = null;
        }
        catch (PoisonEventException)
        {
            delivery.Restart();
            delivery.IsResumed = true;
            throw;
        }
    }

    /// <returns>The error that makes the reaction give up; null if the event was handled.</returns>
    private async ValueTask<Exception?> AttemptAsync(ProjectedEvent projected, Delivery delivery, Slots slots, CancellationToken stop)
    {
        try
        {
            delivery.Attempts++;
            await caller.CallAsync(projected, delivery, slots, stop).ConfigureAwait(false);
            return null;
        }
        catch (Exception error)
        {
            stop.ThrowIfCancellationRequested(); // what fails because the host stops says nothing about the event
            if (caller.IsTransient(error) && (error is DaybookException { Code: ErrorCode.Closed } || !IsAtLimit(delivery)))
                throw Retry(projected.Recorded, delivery, error);
            return error;
        }
    }

    private bool IsAtLimit(Delivery delivery) =>
        delivery.Attempts >= policy.MaxAttempts || time.GetElapsedTime(delivery.Began) >= policy.MaxDuration;

    private async ValueTask GiveUpAsync(RecordedEvent recorded, Delivery delivery, Exception error, CancellationToken stop)
    {
        if (policy.Then == GiveUp.Park)
        {
            throw new PoisonEventException(id.Name, recorded, !caller.IsTransient(error) ? error
                : new DaybookException(ErrorCode.Unavailable, $"It gave up after attempt {delivery.Attempts}: {ExceptionText.Of(error)}",
                    error));
        }
        try
        {
            var book = await caller.BookAsync(stop).ConfigureAwait(false);
            await book.DeadLetters.AddAsync(caller.Name, recorded, delivery.Attempts, error, stop).ConfigureAwait(false);
            delivery.IsDeadLetter = true;
        }
        catch (Exception unstored) when (unstored is not PoisonEventException)
        {
            stop.ThrowIfCancellationRequested();
            throw Retry(recorded, delivery,
                new DaybookException(ErrorCode.Unavailable, $"Its dead letter was not stored: {ExceptionText.Of(unstored)}", unstored));
        }
    }

    private RetryEventException Retry(RecordedEvent recorded, Delivery delivery, Exception error) =>
        new(id, recorded, ++delivery.Failures, policy, error);
}
