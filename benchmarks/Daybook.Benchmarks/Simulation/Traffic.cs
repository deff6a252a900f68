namespace Daybook.Benchmarks.Simulation;

/// <summary>Counts the work of a <see cref="TimedCluster"/>.</summary>
internal sealed record Traffic
{
    /// <summary>Messages between partitions, including repeated ones and those within a node.</summary>
    public long Messages { get; set; }

    /// <summary>Packets between nodes. Each carries the messages that one node has for another at the same moment.</summary>
    public long Packets { get; set; }

    /// <summary>Durable journal records.</summary>
    public long Records { get; init; }

    /// <summary>Entries appended to ledgers.</summary>
    public long LedgerWrites { get; set; }

    /// <summary>Requests to the coordinator, and those that create, open, recover, close or delete a ledger.</summary>
    public long MetadataRequests { get; set; }

    public Traffic Since(Traffic earlier) => new()
    {
        Messages = Messages - earlier.Messages,
        Packets = Packets - earlier.Packets,
        Records = Records - earlier.Records,
        LedgerWrites = LedgerWrites - earlier.LedgerWrites,
        MetadataRequests = MetadataRequests - earlier.MetadataRequests,
    };
}
