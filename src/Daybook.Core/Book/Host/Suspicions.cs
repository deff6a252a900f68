using Daybook.Coordination;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Revokes the leases of owners that the route suspects, so that a takeover does not wait for their sessions. The coordinator spares an
/// owner that responds there. See docs/design/ownership.md#quick-takeover. One caller at a time.
/// </summary>
[Unsupervised("A revocation that fails is repeated while its suspect is silent, and the suspect's session expires in any case.")]
internal sealed partial class Suspicions(Scheduler scheduler, TimeProvider time, ILogger logger)
{
    /// <summary>A process that suspects many is probably cut off itself, and all of them suspect it.</summary>
    private const int MostAtOnce = 4;

    /// <summary>After this time without a response, successors begin to follow the suspect's journals.</summary>
    private static readonly TimeSpan s_response = TimeSpan.FromMilliseconds(300);

    private static readonly TimeSpan s_repeat = TimeSpan.FromSeconds(2);

    private readonly Dictionary<object, Attempt> _attempts = [];

    /// <summary>Starts and ends revocations, and updates <see cref="BookNode.Suspected"/>.</summary>
    public void Review(BookNode node, IReadOnlyList<(object Peer, PartitionId[] Partitions)> suspects)
    {
        if (suspects.Count + _attempts.Count == 0)
            return;
        foreach (var heard in _attempts.Keys.Except(suspects.Select(each => each.Peer)).ToList())
        {
            _attempts.Remove(heard, out var attempt);
            _ = scheduler.CancelAsync(attempt!.Ending);
        }
        foreach (var (peer, partitions) in suspects)
        {
            if (IsDue(peer) && node.Level.Value >= BookLevels.V07 && Array.FindAll(partitions, each => !node.Owns(each)) is [_, ..] others)
            {
                var ending = new CancellationTokenSource();
                var followsSuccess = _attempts.GetValueOrDefault(peer) is { HasSucceeded: true };
                var revoking = RevokeAsync(node, peer, others, logs: !followsSuccess, ending.Token);
                _attempts[peer] = new Attempt(time.GetTimestamp(), revoking, ending, followsSuccess);
            }
        }
        node.Suspect([.. _attempts.Where(each => IsUnanswered(each.Value)).Select(each => each.Key)]);
    }

    /// <summary>A success is repeated too while the partitions have no owner: the next process in line may have failed as well.</summary>
    private bool IsDue(object peer) => _attempts.Values.Count(attempt => !attempt.Revoking.IsCompleted) < MostAtOnce
        && (!_attempts.TryGetValue(peer, out var last) || (last.Revoking.IsCompleted && time.GetElapsedTime(last.Began) >= s_repeat));

    private bool IsUnanswered(Attempt attempt) =>
        attempt.FollowsSuccess || (!attempt.HasFailed && time.GetElapsedTime(attempt.Began) >= s_response);

    private async Task<bool> RevokeAsync(BookNode node, object peer, PartitionId[] partitions, bool logs, CancellationToken ending)
    {
        try
        {
            if (node.Stores is not { } stores || !await stores.RevokeLeasesAsync(partitions, ending).ConfigureAwait(false))
                return false;
            if (logs)
                LogRevoked(logger, peer, partitions.Length);
            return true;
        }
        catch (Exception e) when (e is DaybookException or OperationCanceledException)
        {
            return false;
        }
    }

    [LoggerMessage(1724, LogLevel.Information,
        "{Process} responds neither to this process nor to the coordinator. Its {Count} partitions are taken over")]
    private static partial void LogRevoked(ILogger logger, object process, int count);

    private sealed record Attempt(long Began, Task<bool> Revoking, CancellationTokenSource Ending, bool FollowsSuccess)
    {
        public bool HasSucceeded => FollowsSuccess || Revoking is { IsCompletedSuccessfully: true, Result: true };

        public bool HasFailed => Revoking.IsCompleted && !HasSucceeded;
    }
}
