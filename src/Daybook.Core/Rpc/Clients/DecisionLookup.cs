using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Finds the transaction of an accepted command in the journal of its coordinator, which names the participants.</summary>
internal static class DecisionLookup
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no command was accepted there.</exception>
    public static async ValueTask<DecidedTransaction?> FindAsync(PartitionOwner owner, Position at, CancellationToken cancellationToken)
    {
        if (at.Offset >= owner.Feed.Head)
            throw Unknown(at);
        await foreach (var entry in owner.Journal.ReadAsync(at.Offset, at.Offset.Plus(1), cancellationToken).ConfigureAwait(false))
            return Decision(entry.RecordAt(at.Offset));
        throw Unknown(at);
    }

    /// <summary>Null for a command that took no transaction over several partitions.</summary>
    private static DecidedTransaction? Decision(JournalRecord record) =>
        record.Step == TransactionStep.Decided ? new(record.Transaction, record.Participants.ToArray()) : null;

    private static DaybookException Unknown(Position at) =>
        new(ErrorCode.InvalidArgument, $"No command of this book was accepted at position {at}.");
}
