using System.Collections.Concurrent;
using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Takes the transaction messages of other processes. One that cannot be delivered is logged, and the coordinator that waits for it gets
/// an error, so that no locks are held until a timeout.
/// </summary>
/// <param name="router">Delivers messages.</param>
/// <param name="codec">Reads them.</param>
/// <param name="log">Logs those that are refused.</param>
/// <param name="send">Reaches their senders; null in a book that one process owns.</param>
/// <param name="folds">Folds states of another shape; null in such a book.</param>
[Unsupervised("The commit path: a transaction repeats its messages, and is reported if it stays in doubt.")]
internal sealed class MessageInbox(
    PartitionRouter router, MessageCodec codec, RemoteLog log, Action<PartitionId, byte[]>? send, ForeignFolds? folds)
{
    private readonly ConcurrentDictionary<(TransactionId, PartitionId), bool> _folding = new();

    /// <returns>Why the message could not be read; null when it could.</returns>
    public DaybookException? Receive(ReadOnlySpan<byte> frame)
    {
        try
        {
            var message = codec.Read(frame);
            if (message is GrantMessage { Foreign: { } grant } && folds is not null)
                _ = FoldAsync(grant, folds);
            else
                Deliver(message);
            return null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            var why = ErrorOf(e);
            log.Refused(why);
            if (MessageCodec.RefusalOf(frame, why) is { } refusal && refusal.Message.To.Value < router.Map.Count)
                Tell(refusal);
            return why;
        }
    }

    private void Deliver(TransactionMessage message)
    {
        if (router.Owns(message.To))
            log.Accepted();
        else
            log.Refused(new DaybookException(ErrorCode.NotOwner, $"Partition {message.To} is not owned here at the moment."));
        router.Receive(message);
    }

    private void Tell(MessageRefusal refusal)
    {
        if (refusal.IsForSender)
        {
            using var encoder = new RecordEncoder();
            codec.Write(encoder, refusal.Message, refusal.Book);
            send?.Invoke(refusal.Message.To, encoder.WrittenSpan.ToArray());
        }
        else if (router.Owns(refusal.Message.To) && refusal.Book == codec.Book)
        {
            router.Receive(refusal.Message);
        }
    }

    /// <summary>The participant keeps its locks meanwhile, and repeats its grant whenever the coordinator asks again.</summary>
    private async Task FoldAsync(GrantMessage grant, ForeignFolds with)
    {
        if (!_folding.TryAdd((grant.Transaction, grant.From), true))
            return;
        try
        {
            for (var i = 0; i < grant.States.Length; i++)
            {
                var (target, (state, version)) = (grant.Targets.Span[i], grant.States[i]);
                if (state is not ForeignState sent)
                    continue;
                var isOwnFold = target.Model.Dependency is { NeedsLocalFold: true } && target.Model.Trusts(sent.Fingerprint);
                if (!isOwnFold && !sent.IsInexact)
                    log.Foreign(target.Model.Category);
                state = await with.FoldAsync(target.Stream, target.Model, version, sent, router.Closing.Token).ConfigureAwait(false);
                grant.States[i] = new(state, version);
            }
        }
        catch (Exception e)
        {
            var why = e is OperationCanceledException ? new(ErrorCode.Unavailable, e.Message, e) : ErrorOf(e);
            log.Refused(why);
            grant = grant.Refused(new DaybookException(why.Code, $"{why.Message} Nothing was written.", why));
        }

        _folding.TryRemove((grant.Transaction, grant.From), out _);
        Deliver(grant);
    }

    private static DaybookException ErrorOf(Exception failure) => failure as DaybookException
        ?? new DaybookException(ErrorCode.Corrupted, $"A message between partitions cannot be read: {ExceptionText.Of(failure)}", failure);
}
