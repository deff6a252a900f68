using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>The ranges of what a reaction declares.</summary>
internal static class ReactionSettings
{
    private static readonly TimeSpan s_shortestDelay = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan s_longestDelay = TimeSpan.FromDays(1);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the setting.</exception>
    public static void Check(ProjectionId reaction, RetryPolicy? policy, int concurrency)
    {
        var fault = policy switch
        {
            null => "Retry must not be null",
            { MaxAttempts: < 1 } => "Retry.MaxAttempts must be at least 1",
            _ when policy.MaxDuration <= TimeSpan.Zero => "Retry.MaxDuration must be greater than zero",
            _ when IsOutOfRange(policy.FirstDelay) => "Retry.FirstDelay must be between 2 ms and a day",
            _ when IsOutOfRange(policy.MaxDelay) => "Retry.MaxDelay must be between 2 ms and a day",
            _ when policy.MaxDelay < policy.FirstDelay => "Retry.MaxDelay must not be shorter than FirstDelay",
            { Then: not (GiveUp.Park or GiveUp.DeadLetter) } => "Retry.Then must be Park or DeadLetter",
            _ when concurrency is < 1 or > ReactionWindow.Limit => $"Concurrency must be between 1 and {ReactionWindow.Limit}",
            _ => null,
        };
        if (fault is not null)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{reaction.Label}: {fault}.");
    }

    private static bool IsOutOfRange(TimeSpan? delay) => delay < s_shortestDelay || delay > s_longestDelay;
}
