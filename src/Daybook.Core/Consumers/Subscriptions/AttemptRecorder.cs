using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// Records an attempt at a suspect event before the loop gets it, so that the attempt counts even if the event kills the process or hangs
/// the loop. Only the event in hand is recorded: those that wait for the same loop are not blamed.
/// </summary>
internal sealed class AttemptRecorder(SubscriptionContext context)
{
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(1);

    private HeldPartition? _previous;

    /// <summary>Whether the subscription must be written before the event in hand is delivered. That includes the first event after a
    /// suspect one, which would otherwise be blamed for a crash that it has survived.</summary>
    public bool IsNeeded => context.Handover.IsSuspect || _previous is not null;

    /// <summary>Saves the progress so far, and the attempt if the event is suspect.</summary>
    /// <returns>False if the event must not be delivered; it was handed back, and is offered again if its partition is still
    /// held.</returns>
    public async ValueTask<bool> TryRecordAsync(DeliveredEvent delivery, CancellationToken cancellationToken)
    {
        var (handover, held, isRecorded) = (context.Handover, context.Handover.InHand!.Held, false);
        var attempt = handover.IsSuspect ? AttemptRecord.Of(delivery.Stored, delivery.Attempt, context.Time.GetUtcNow()) : null;
        handover.Attempt = attempt;
        try
        {
            var state = await context.TryChangeAsync(found => Record(found, held, attempt)).ConfigureAwait(false);
            isRecorded = state?.Holds(context.Member, held.Partition) == true;
        }
        finally
        {
            isRecorded = handover.KeepOrReturn(isRecorded && !cancellationToken.IsCancellationRequested);
        }
        _previous = attempt is not null ? held : isRecorded ? null : _previous;
        if (!isRecorded)
            await context.Scheduler.DelayAsync(s_retry, context.Time, cancellationToken).ConfigureAwait(false);
        return isRecorded;
    }

    private SubscriptionState Record(SubscriptionState state, HeldPartition held, AttemptRecord? attempt)
    {
        if (state.Find(context.Member) is not { } member)
            return state;
        foreach (var each in (ReadOnlySpan<HeldPartition?>)[_previous, held])
        {
            if (each is { Lost.IsCancellationRequested: false } && state.Holds(context.Member, each.Partition))
                state = state.Passed([KeyValuePair.Create(each.Partition, each.Place)]).Attempted(each.Partition, each.Attempts.All);
        }
        return state.With(member with { Attempt = attempt });
    }
}
