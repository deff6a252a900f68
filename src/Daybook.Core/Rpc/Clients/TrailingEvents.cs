using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>
/// Lets a sender expect the version of the last event that readers see, although the same command went on to record
/// <see cref="AggregateModel.TrailingEvents"/> (docs/design/readers.md#what-readers-see). A partition does not keep that in memory, so it
/// hands the request back instead of recording a conflict.
/// </summary>
internal static class TrailingEvents
{
    /// <summary>Whether such events may follow the version that a request expects.</summary>
    public static bool Concern(WriteRequest request) =>
        request.Expected.Named is { Value: > 0 } && request.First.Model is { TrailingEvents: not null };

    /// <param name="request">A request that they concern.</param>
    /// <param name="owner">Has the events of its stream.</param>
    /// <param name="post">Gives a request to its partition.</param>
    public static async ValueTask<Outcome> SendAsync(
        WriteRequest request, IPartitionClient owner, Func<WriteRequest, ValueTask<Outcome>> post)
    {
        request.DefersConflict = true;
        var outcome = await post(request).ConfigureAwait(false);
        if (!ReferenceEquals(outcome, WriteRequest.Deferred))
            return outcome;
        var again = request.Again(await CountAsync(owner, request.First, request.Expected.Named).ConfigureAwait(false));
        outcome = await post(again).ConfigureAwait(false);
        request.IsRetry = again.IsRetry;
        return outcome;
    }

    /// <summary>How many trailing events follow a version in its record; 0 if anything else follows it.</summary>
    private static async ValueTask<int> CountAsync(IPartitionClient owner, Target target, StreamVersion? version)
    {
        var (record, count) = (default(Position?), 0);
        try
        {
            await foreach (var e in owner.ReadEventsAsync(target.Stream, version, ReadDirection.Forwards, CancellationToken.None)
                .ConfigureAwait(false))
            {
                if (e.Version == version)
                    record = e.Position;
                else if (e.Position == record && target.Model.TrailingEvents!.Contains(e.Type))
                    count++;
                else
                    return 0;
            }
            return count;
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            return 0; // the version was truncated or cannot be read, so the conflict stands
        }
    }
}
