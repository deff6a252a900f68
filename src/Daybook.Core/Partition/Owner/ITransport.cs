namespace Daybook.Core.Partition;

/// <summary>Carries messages between partitions. It may lose, double, delay and reorder them:
/// the partitions send again what stays unanswered.</summary>
internal interface ITransport
{
    /// <summary>Takes a message, without waiting for its receiver.</summary>
    /// <param name="message">The message; it is not used again by its sender.</param>
    /// <param name="deliver">Gives a message to its receiver.</param>
    void Send(TransactionMessage message, Action<TransactionMessage> deliver);

    /// <summary>Takes a message whose receiver has no owner in this process.</summary>
    /// <returns>False when no other process can have one, so that the message is lost.</returns>
    bool TrySendAway(TransactionMessage message);
}
