using Daybook.Coordination;

namespace Daybook;

/// <summary>What a book needs from a cluster: sending bytes to the owners of partitions. They arrive at a <see cref="BookNode"/>.</summary>
internal interface IPartitionNetwork
{
    /// <summary>Whether one process owns all partitions. No message between partitions leaves that process.</summary>
    bool HasOneOwner => false;

    /// <summary>Whether that process has responded recently.</summary>
    bool ReachesOwner => false;

    /// <summary>The level of the book, for a client, which cannot read it.</summary>
    Version Level => BookLevels.Newest;

    /// <summary>Whether this process has joined the cluster and not begun to leave it.</summary>
    bool IsMember => true;

    /// <summary>Where the other processes reach this one, for operators; null if it does not listen.</summary>
    string? ListensAt => null;

    /// <summary>Names the book that gets what other processes send to this one.</summary>
    void Serve(BookNode node)
    {
    }

    /// <summary>The book was closed. New requests fail, and those that were sent are in doubt unless they get a response soon.</summary>
    void Close()
    {
    }

    /// <summary>Sends a request to the process that owns a partition, and returns its response.</summary>
    /// <exception cref="DaybookException">No response came within the timeout. The request may still have been received.</exception>
    ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout);

    /// <summary>Sends a message between partitions. It may be lost, duplicated, delayed or reordered.</summary>
    void Send(PartitionId to, byte[] message);

    /// <summary>Asks for a partition to move to the process that owns another one. It serves until its new owner takes it over.</summary>
    /// <param name="partition">The partition to move.</param>
    /// <param name="beside">A partition that the new owner has now.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">The move could not be requested.</exception>
    ValueTask MoveAsync(PartitionId partition, PartitionId beside, CancellationToken cancellationToken) =>
        throw new DaybookException(ErrorCode.InvalidArgument, "This cluster does not move partitions.");
}
