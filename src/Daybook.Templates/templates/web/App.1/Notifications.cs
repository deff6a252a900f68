namespace App._1;

/// <summary>A reaction: a side effect that follows an event, at least once. Call your mail server or another service here.</summary>
[Reaction("notifications")]
public sealed class Notifications(ILogger<Notifications> logger) : IReaction
{
    // An event that keeps failing becomes a dead letter, so it does not block the others. Replay or drop it in the dashboard.
    public RetryPolicy Retry => new() { MaxAttempts = 10, Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Added;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        // context.Id is the same in every attempt: pass it to the service as the idempotency key.
        logger.LogInformation("{Event} in {Stream}", context.Event, context.Recorded.Stream);
        return ValueTask.CompletedTask;
    }
}
