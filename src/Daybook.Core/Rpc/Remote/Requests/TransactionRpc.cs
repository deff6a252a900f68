using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Finds the transaction of an accepted command in its coordinator's journal, which names the participants.</summary>
internal sealed class TransactionRpc(Position position) : RpcRequest<DecidedTransaction?>(RpcKind.Transaction, position.Partition)
{
    public override bool Writes => false;

    public static TransactionRpc Read(ref RecordDecoder decoder) => new(SentOutcome.ReadPosition(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(position.Partition.Value);
        encoder.WriteVarint(position.Offset.Value);
    }

    public override ValueTask<DecidedTransaction?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested && owner.Router.FeedOf(Partition) is { IsStopped: false } feed
        && position.Offset < feed.Head && feed.Recent.Holding(position.Offset) is { } entry
            ? new(DecisionOf(entry.RecordAt(position.Offset)))
            : owner.Router.Closing.EndsAsync(
                (at, token) => FindAsync(owner.Router.OwnerOf(at.Partition), at, token), position, cancellationToken);

    public override DecidedTransaction? ReadResponse(ref RecordDecoder decoder)
    {
        if (decoder.ReadByte() == 0)
            return null;
        var id = decoder.ReadTransaction();
        var participants = decoder.ReadList(1, (ref decoder) => new PartitionId(decoder.ReadCount()));
        return new DecidedTransaction(id, participants);
    }

    protected override void WriteResponse(RecordEncoder encoder, DecidedTransaction? response)
    {
        encoder.WriteByte(response is null ? (byte)0 : (byte)1);
        if (response is null)
            return;
        encoder.WriteTransaction(response.Id);
        encoder.WriteList(response.Participants, static (encoder, participant) => encoder.WriteVarint(participant.Value));
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no command was accepted there.</exception>
    private static async ValueTask<DecidedTransaction?> FindAsync(PartitionOwner owner, Position at, CancellationToken cancellationToken)
    {
        if (at.Offset >= owner.Feed.Head)
        {
            // An owner that was replaced knows an earlier end, and fails here.
            var confirm = new ConfirmRequest(owner.Journal.Epoch);
            owner.Post(confirm);
            await confirm.AnswerAsync(cancellationToken).ConfigureAwait(false);
        }
        if (at.Offset < owner.Feed.Head)
        {
            await foreach (var entry in owner.Journal.ReadAsync(at.Offset, at.Offset.Plus(1), cancellationToken).ConfigureAwait(false))
                return DecisionOf(entry.RecordAt(at.Offset));
        }
        throw new DaybookException(ErrorCode.InvalidArgument, $"No command of this book was accepted at position {at}.");
    }

    private static DecidedTransaction? DecisionOf(JournalRecord record) =>
        record.Step == TransactionStep.Decided ? new(record.Transaction, record.Participants.ToArray()) : null;
}
