namespace Daybook.Core.Log;

/// <summary>The kind of a journal record. The numbers are the stored ones (docs/internals/journal-format.md) and never change.</summary>
internal enum RecordKind : byte
{
    /// <summary>A command of one partition and its events; several streams of it together when the command names them.</summary>
    Events = 1,

    /// <summary>A command that its handler refused.</summary>
    Rejected = 2,

    /// <summary>A command that found a stream at another version than expected.</summary>
    Conflict = 3,

    /// <summary>A participant's yes: its events of a transaction, not yet committed.</summary>
    Prepared = 4,

    /// <summary>The commit of a transaction, with the coordinator's own events. The transaction is committed iff this is in the
    /// journal.</summary>
    Decision = 5,

    /// <summary>A participant learned how a transaction ended.</summary>
    Resolved = 6,

    /// <summary>All participants have durably resolved; the coordinator may forget the decision, or several.</summary>
    End = 7,

    /// <summary>The folded state of one stream, so that loading it need not start at its first event.</summary>
    Snapshot = 8,

    /// <summary>Reserved for a commit in one round. Nothing writes it, and a replay reports it as a newer format.</summary>
    Staged = 9,

    /// <summary>Wraps a record whose length was changed by a removal. Only <see cref="RecordCursor"/> sees it.</summary>
    Resized = 10,

    /// <summary>What stays of a record of a deleted tenant; see <see cref="RemovedRecord"/>.</summary>
    Removed = 12,

    /// <summary>The partitions that may record a command id; see <see cref="ClaimRecord"/>. Level 0.6.0.</summary>
    Claim = 13,

    /// <summary>In a recovery point: remembered commands, oldest first.</summary>
    RecoveryCommands = 16,

    /// <summary>In a recovery point: a transaction this partition voted yes for.</summary>
    RecoveryPrepared = 17,

    /// <summary>In a recovery point: a transaction this partition decided to commit.</summary>
    RecoveryDecided = 18,

    /// <summary>In a recovery point: streams, with version, last record and snapshot.</summary>
    RecoveryStreams = 19,

    /// <summary>In a recovery point: nothing follows; a recovery point without it is not used.</summary>
    RecoveryEnd = 20,

    /// <summary>In a recovery point from level 0.3.0 on: remembered commands, oldest first, as <see cref="PackedCommands"/>.</summary>
    RecoveryPackedCommands = 21,

    /// <summary>In a run: items, sorted by hash or by key.</summary>
    RunItems = 32,

    /// <summary>In a run: a part of its filter.</summary>
    RunFilter = 33,

    /// <summary>In a run: its description, after which nothing follows.</summary>
    RunSummary = 34,

    /// <summary>In a run that is sorted by key: where the keys of some entries begin.</summary>
    RunKeys = 35,

    /// <summary>In a ledger of summaries: ranges of the journal, with their categories and event types.</summary>
    SummaryRanges = 48,

    /// <summary>In a ledger of summaries: the tenants of the ranges in the entry before.</summary>
    SummaryTenants = 49,
}
