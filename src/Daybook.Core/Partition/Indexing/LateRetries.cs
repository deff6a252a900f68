using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Refuses an unknown time-ordered id that is old enough to have been forgotten
/// (docs/design/command-ids.md#late-retries).</summary>
internal sealed class LateRetries(PartitionContext context)
{
    /// <summary>The start of 2020. Version 7 is younger, so an id that shows an earlier time is a hash or a counter.</summary>
    private const long Earliest = 1_577_836_800_000;

    /// <summary>The start of 2200. No wrong clock shows a later time, but 97 % of the hashes that look like version 7 do.</summary>
    private const long Latest = 7_258_118_400_000;

    /// <summary>Whether an id has shown such a time. The application then uses raw hashes, some of which look old.</summary>
    private bool _seesHashes;

    /// <summary>Whether the index has dropped commands. That of a restored or repartitioned book does not show what its source had.
    /// </summary>
    private bool HasForgotten => context.State.Runs.Index is { End.Value: > 0 } index
        && (context.Epoch.Value >= NewBook.EpochGap || !index.Runs.Any(run => !run.IsExpired && run.From.Value == 0));

    /// <summary>Call it for a command that no partition has recorded.</summary>
    /// <returns>Null if it may be decided.</returns>
    public DaybookException? Refuse(WriteRequest request)
    {
        var created = CommandKey.Of(request.Id, key: 0).Time;
        if (created < 0)
            return null;
        var age = ((context.Now - DateTime.UnixEpoch.Ticks) / TimeSpan.TicksPerMillisecond) - created;
        var retention = context.Limits.CommandRetention.Ticks / TimeSpan.TicksPerMillisecond;
        _seesHashes |= created > Latest;
        if (age <= retention || retention == 0 || _seesHashes || created < Earliest || request.CausedAt != 0
            || request.Id.Value.Variant >> 2 != 0b10)
            return null;
        return !HasForgotten ? null : new DaybookException(ErrorCode.InvalidArgument,
            $"The command id {request.Id} was created at {DateTimeOffset.FromUnixTimeMilliseconds(created):u}, and the book has " +
            "forgotten ids of that age. An earlier attempt may have taken effect; this one wrote nothing. Read the aggregate to find " +
            "out. If the command is new, as in an import, send it with an id that has no time, such as CommandId.From(source, " +
            $"messageId). To remember ids for longer, raise the option {nameof(DaybookOptions.CommandRetention)}.");
    }
}
