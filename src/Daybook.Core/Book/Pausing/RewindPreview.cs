using Daybook.Core.Log;

namespace Daybook;

/// <summary>What rewinding a reaction would repeat. Pass it to <c>Admin.RewindReactionAsync</c> to carry it out.</summary>
public sealed class RewindPreview
{
    internal RewindPreview(string reaction, IReadOnlyList<RewindShare> shares)
    {
        Reaction = reaction;
        Shares = shares;
    }

    /// <summary>The name of the reaction, with the prefix <c>reaction:</c>.</summary>
    public string Reaction { get; }

    /// <summary>How many events this rewind would repeat. Those that do not concern the reaction are not counted.</summary>
    /// <remarks>Events that an earlier rewind has yet to repeat come in addition.</remarks>
    public long Events => Shares.Sum(share => share.Events);

    /// <summary>Whether a partition goes back only to the start of its event log, because earlier events were truncated.</summary>
    public bool IsTruncated => Shares.Any(share => share.IsTruncated);

    /// <inheritdoc cref="RewindStart.IncludesUnhandled"/>
    internal bool IncludesUnhandled { get; init; }

    /// <summary>One for each partition, in order.</summary>
    internal IReadOnlyList<RewindShare> Shares { get; }
}

/// <summary>What a rewind repeats in one partition.</summary>
/// <param name="Target">The offset of the first record that is repeated.</param>
/// <param name="Handled">The reaction's progress at the time of the preview.</param>
/// <param name="Events">How many events it gets again.</param>
/// <param name="IsTruncated">Whether truncated records may belong to the rewind.</param>
/// <param name="Ahead">The records from the target on that stay handled, because they belong to earlier commands.</param>
internal sealed record RewindShare(
    JournalOffset Target, JournalOffset Handled, long Events, bool IsTruncated, IReadOnlyList<HandledRecord> Ahead);

/// <summary>A partition's response to the start of a rewind.</summary>
/// <param name="Share">Null if the reaction runs by command, and the start must first be turned into a command.</param>
/// <param name="Place">That command, or null if the partition has none. With a share, the record at the start's offset.</param>
internal readonly record struct RewindFinding(RewindShare? Share, OrderKey? Place);
