using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>What a cluster does with the book of one of its processes: it chooses which partitions the process is to own,
/// and brings what others send.</summary>
internal sealed class BookNode(PartitionRouter router, PartitionServer server, MessageInbox inbox, Func<Guid> book)
{
    /// <summary>The id of the book.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the store is not open yet.</exception>
    public Guid Book => book();

    /// <inheritdoc cref="PartitionRouter.Owns"/>
    public bool Owns(PartitionId partition) => router.Owns(partition);

    /// <inheritdoc cref="PartitionRouter.Start(PartitionId)"/>
    public void Start(PartitionId partition) => router.Start(partition);

    /// <inheritdoc cref="PartitionRouter.FollowAsync"/>
    public ValueTask<bool> FollowAsync(PartitionId partition, TimeSpan limit) => router.FollowAsync(partition, limit);

    /// <inheritdoc cref="PartitionRouter.PrepareToStopAsync"/>
    public ValueTask PrepareToStopAsync(PartitionId partition) => router.PrepareToStopAsync(partition);

    /// <inheritdoc cref="PartitionRouter.StopAsync"/>
    public ValueTask StopAsync(PartitionId partition) => router.StopAsync(partition);

    /// <summary>The answer to a question of another process, or the error in its place. Never throws.</summary>
    public ValueTask<byte[]> AnswerAsync(byte[] question) => server.AnswerAsync(question);

    /// <summary>Takes a message between partitions. Never throws.</summary>
    /// <returns>Why it could not be read, if so: it is damaged, of another book, or came before the store was open.</returns>
    public DaybookException? Receive(ReadOnlySpan<byte> message) => inbox.Receive(message);
}
