namespace Daybook.Ledgers;

/// <summary>A store whose quorums and placement the book records, so that the tool writes ledgers as the application does.</summary>
internal interface IReplicationSettings
{
    /// <summary>Whether the store takes its settings from the book's record, as in the tool.</summary>
    bool FollowsRecord { get; }

    /// <summary>Applies the recorded settings. If they are unreadable, only creating a ledger fails.</summary>
    void Follow(ReadOnlyMemory<byte> record);

    /// <summary>The store's settings as JSON.</summary>
    /// <param name="earlier">The current record, for the racks of servers that are down. Empty if there is none.</param>
    byte[] Describe(ReadOnlyMemory<byte> earlier);
}
