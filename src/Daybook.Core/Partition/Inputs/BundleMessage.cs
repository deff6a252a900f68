namespace Daybook.Core.Partition;

/// <summary>Several messages from one partition to another, handled in order. It is addressed like the first.</summary>
internal sealed class BundleMessage(List<TransactionMessage> messages) : TransactionMessage(messages[0].Transaction, messages[0].To)
{
    public List<TransactionMessage> Messages { get; } = messages;

    public override PartitionId From => Messages[0].From;

    /// <summary>Whether a message can be part of a bundle. It must have no values of the application, which may fail to be sent, need no
    /// valid lease, and be harmless if it overtakes others.</summary>
    public static bool Takes(TransactionMessage message) =>
        !message.NeedsLease && message is VoteMessage { Refusal: null } or DecisionMessage { Commit: true } or AppliedMessage;
}
