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
            return Decision(entry, at.Offset);
        throw Unknown(at);
    }

    /// <summary>Null for a command that took no transaction over several partitions.</summary>
    private static DecidedTransaction? Decision(JournalEntry entry, JournalOffset offset)
    {
        var record = entry.Records;
        for (var at = entry.Frame.First; at <= offset; at = at.Plus(1))
            record.MoveNext();
        if (record.Kind != RecordKind.Decision)
            return null;
        var decision = DecisionRecord.Read(record.Body);
        return new DecidedTransaction(decision.Transaction, decision.Participants.ToArray());
    }

    private static DaybookException Unknown(Position at) =>
        new(ErrorCode.InvalidArgument, $"No command of this book was accepted at position {at}.");
}
