namespace Daybook.Core.Rpc;

/// <summary>Reaches the owners of partitions in other processes.</summary>
internal interface IPartitionNetwork
{
    /// <summary>Carries a question to the process that has a partition, and its answer back; lasts while the partition is busy.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="question">The question.</param>
    /// <param name="patience">The longest it may take.</param>
    /// <exception cref="DaybookException">No answer came; the question may have been received all the same.</exception>
    ValueTask<byte[]> AskAsync(PartitionId partition, byte[] question, TimeSpan patience);

    /// <summary>Carries a message between partitions. It may be lost, doubled, delayed and overtaken.</summary>
    void Send(PartitionId to, byte[] message);
}
