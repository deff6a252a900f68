using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>A reaction of this process, with the way its events are read.</summary>
internal sealed record ReplayTarget(string Name, RegisteredReaction Reaction, IEventDecoder Decoder, EventAudience Audience) : IReplayTarget
{
    /// <summary>Decodes an event as the reaction's runner would, and delivers it.</summary>
    /// <returns>Why that failed; null if it succeeded.</returns>
    /// <exception cref="DaybookException">The keys of personal data cannot be loaded, so no attempt was made.</exception>
    public async ValueTask<Exception?> DeliverAsync(
        RecordedEvent recorded, int attempt, LeaseGuard checkLease, CancellationToken cancellationToken)
    {
        await Decoder.PrepareAsync([recorded], cancellationToken).ConfigureAwait(false);
        var decoded = BatchDecoder.Decode(
            new FeedBatch(default, default, [recorded]), default, Name, Decoder, static _ => false,
            each => Audience.GetsUndecoded(each, Decoder));
        try
        {
            foreach (var projected in decoded.Events)
                await Reaction.RedeliverAsync(projected, attempt, checkLease, cancellationToken).ConfigureAwait(false);
            return decoded.Poison?.InnerException;
        }
        catch (Exception error) when (!(error is OperationCanceledException && cancellationToken.IsCancellationRequested))
        {
            return error;
        }
    }
}
