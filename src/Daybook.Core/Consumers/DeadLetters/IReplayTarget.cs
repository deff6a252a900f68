namespace Daybook.Reactions;

/// <summary>Where a dead letter goes when it is replayed.</summary>
internal interface IReplayTarget
{
    /// <param name="recorded">The letter's event.</param>
    /// <param name="attempt">The number of this attempt.</param>
    /// <param name="checkLease">Must be awaited right before each effect that nothing fences.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <returns>Why the attempt failed; null if it succeeded.</returns>
    ValueTask<Exception?> DeliverAsync(RecordedEvent recorded, int attempt, LeaseGuard checkLease, CancellationToken cancellationToken);
}

/// <summary>A feature's service that keeps dead letters as if it were a reaction.</summary>
internal interface ILetterSource : IReplayTarget
{
    /// <inheritdoc cref="DeadLetter.Reaction"/>
    string Name { get; }
}
