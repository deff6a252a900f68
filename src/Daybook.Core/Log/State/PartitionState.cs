using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// A partition's journal, folded: what an owner needs to continue. A function of the journal alone, so a replay from a
/// recovery point and one from the first record end in the same state (invariant J6).
/// </summary>
internal sealed class PartitionState(int commandWindow)
{
    public StreamTable Streams { get; } = new();

    public CommandWindow Commands { get; } = new(commandWindow);

    /// <summary>The commands that have left the window, as the owner knows them. They are not part of a replay.</summary>
    public CommandRuns Runs { get; set; } = CommandRuns.None;

    /// <summary>The heads that have left <see cref="Streams"/>, as the owner knows them. They are not part of a replay.</summary>
    public HeadRuns Heads { get; set; } = HeadRuns.None;

    /// <summary>Transactions this partition voted yes for and does not yet know the end of.</summary>
    public PreparedTransactions Prepared { get; } = new();

    /// <summary>Transactions this partition decided to commit, and the participants that have not durably resolved them.</summary>
    public Dictionary<TransactionId, PartitionId[]> Decided { get; } = [];

    /// <summary>The features that a recovery point states. A version that would refuse entries of the journal must not skip them by
    /// starting from a recovery point.</summary>
    public EntryFeatures RecoveryFeatures { get; private set; }

    /// <summary>An empty state whose commands are only added, not looked up, until <see cref="CommandWindow.EndFilling"/>.</summary>
    /// <param name="commandWindow">The size of the window.</param>
    /// <param name="dirtyHeads">The <see cref="HeadChanges.Limit"/>.</param>
    public static PartitionState ToFill(int commandWindow, int dirtyHeads = 0)
    {
        var state = new PartitionState(commandWindow) { Streams = { Changes = { Limit = dirtyHeads } } };
        state.Commands.BeginFilling();
        return state;
    }

    /// <summary>Notes the features of an entry of the journal or of its recovery point.</summary>
    public void NoteFeatures(EntryFeatures features) =>
        RecoveryFeatures |= features & ~(EntryFeatures.Sparse | EntryFeatures.Headers | EntryFeatures.Results); // 0.1.0 reads those
}
