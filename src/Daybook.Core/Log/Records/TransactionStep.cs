namespace Daybook.Core.Log;

/// <summary>A record's role in a transaction across partitions.</summary>
internal enum TransactionStep
{
    /// <summary>The record is not part of one.</summary>
    None,

    /// <summary>A participant stored its events and voted yes.</summary>
    Prepared,

    /// <summary>The coordinator decided to commit, once every participant had durably prepared.</summary>
    Decided,

    /// <summary>A participant learned of the durable decision, and made its events visible.</summary>
    Committed,

    /// <summary>A participant learned that there will be no decision, and dropped its events.</summary>
    Aborted,

    /// <summary>The coordinator forgot the transaction, once every participant had durably committed.</summary>
    Ended,
}
