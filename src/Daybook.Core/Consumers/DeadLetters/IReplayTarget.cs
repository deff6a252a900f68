namespace Daybook.Reactions;

/// <summary>Where a dead letter goes when it is replayed.</summary>
internal interface IReplayTarget
{
    /// <returns>Why the attempt failed; null if it succeeded.</returns>
    ValueTask<Exception?> DeliverAsync(RecordedEvent recorded, int attempt, CancellationToken cancellationToken);
}

/// <summary>A feature's service that keeps dead letters as if it were a reaction.</summary>
internal interface ILetterSource : IReplayTarget
{
    /// <inheritdoc cref="DeadLetter.Reaction"/>
    string Name { get; }
}
