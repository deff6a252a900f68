using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Reactions;

/// <summary>
/// One replay of a dead letter. The attempt is recorded before it is made, because the event may end the process, and the request is then
/// sent to the next owner. After such an attempt, replays fail for a growing time without calling the reaction.
/// </summary>
internal sealed class LetterReplay(LetterContext context, LetterIndex index, LetterStore store, LetterKey key)
{
    private const int Growth = 4;
    private const int LongestPauseMinutes = 24 * 60;

    /// <summary>Once the attempt has ended, its result is recorded even if the caller has stopped waiting.</summary>
    public async ValueTask<ReplayResult> RunAsync(IReplayTarget target, CancellationToken cancellationToken)
    {
        var letter = await store.ReadAsync(key, cancellationToken).ConfigureAwait(false)
            ?? throw new DaybookException(ErrorCode.InvalidArgument, "The dead letter has just been dropped.");
        var recorded = await store.ReadEventAsync(key, letter, cancellationToken).ConfigureAwait(false);
        if (RefusalAfter(letter.Unfinished) is { } refusal)
            return Failed(recorded, refusal);
        var attempt = letter.Attempts + (letter.Unfinished?.Count ?? 0) + 1;
        var erasures = context.Decoder.Erasures;
        if (await AttemptAsync(letter, checkLease => target.DeliverAsync(recorded, attempt, checkLease, cancellationToken))
            .ConfigureAwait(false) is { } error)
        {
            var failure = context.FailureOf(recorded, attempt, error);
            if (erasures != context.Decoder.Erasures)
                failure = failure with { Error = ErasedErrors.Text };
            var result = Failed(recorded, failure.Error);
            await store.RecordFailureAsync(key, failure, CancellationToken.None).ConfigureAwait(false);
            return result;
        }
        await RecordAsync(null).ConfigureAwait(false); // a restore may bring the letter back
        await index.UseAsync(
            key.PartitionIn(context.Router.Map), letters => letters.MarkReplayedAsync(key, context.Time.GetUtcNow()),
            CancellationToken.None).ConfigureAwait(false);
        context.Logger.LetterReplayed(key.Reaction, recorded.Stream, recorded.Version);
        return new ReplayResult(Error: null);
    }

    private async ValueTask<Exception?> AttemptAsync(LetterRecord letter, Func<LeaseGuard, ValueTask<Exception?>> deliver)
    {
        var partition = key.PartitionIn(context.Router.Map);
        var unsure = PartitionErrors.Unsure(partition);
        try
        {
            await RecordAsync(new((letter.Unfinished?.Count ?? 0) + 1, context.Time.GetUtcNow())).ConfigureAwait(false);
            var error = await deliver(RequireLeaseAsync).ConfigureAwait(false);
            return error == unsure ? throw unsure : error;
        }
        catch
        {
            // It was cancelled or could not begin, and the process is alive.
            await RecordAsync(letter.Unfinished).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        async ValueTask RequireLeaseAsync(CancellationToken _)
        {
            if (context.Router.FeedOf(partition)?.Lease is not { } lease || !await lease.ConfirmAsync().ConfigureAwait(false))
                throw unsure;
        }
    }

    private ValueTask RecordAsync(UnfinishedReplays? unfinished) =>
        store.ChangeAsync(key, letter => letter with { Unfinished = unfinished }, CancellationToken.None);

    private string? RefusalAfter(UnfinishedReplays? unfinished)
    {
        if (unfinished is null)
            return null;
        var pause = TimeSpan.FromMinutes(Math.Min(Math.Pow(Growth, unfinished.Count - 1), LongestPauseMinutes));
        return (context.Time.GetUtcNow() - unfinished.At).Duration() >= pause ? null
            : $"The replay that began at {unfinished.At:u} did not finish, and may have ended its process. Look for a stack overflow, a " +
                $"native crash or the memory limit in the reaction. Replay the letter after {unfinished.At + pause:u}, or drop it.";
    }

    private ReplayResult Failed(RecordedEvent recorded, string error)
    {
        context.Logger.ReplayFailed(key.Reaction, recorded.Stream, recorded.Version, error);
        return new ReplayResult(error);
    }
}
