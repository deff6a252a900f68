using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;

namespace Daybook.Core.Operations;

/// <summary>Some partitions, in order.</summary>
/// <param name="Count">How many there are in all.</param>
/// <param name="From">The first of these.</param>
/// <param name="Rows">The partitions.</param>
/// <param name="Placement">The book's placement rule; null if it has no groups.</param>
internal sealed record PartitionPage(int Count, int From, IReadOnlyList<PartitionRow> Rows, string? Placement = null);

/// <summary>A partition.</summary>
/// <param name="Partition">Its number.</param>
/// <param name="Owner">The process that owns it.</param>
/// <param name="Epoch">The epoch of its owner.</param>
/// <param name="Head">The offset after its last durable record.</param>
/// <param name="Recorded">How many records it gets in a second.</param>
/// <param name="Lag">How far the slowest projection is behind.</param>
/// <param name="LockWaits">How many requests wait for an aggregate that another one holds.</param>
/// <param name="Trouble">What is wrong with it; null for nothing.</param>
/// <param name="Load">Its recent commands; null until they are known.</param>
internal sealed record PartitionRow(int Partition, string? Owner, long? Epoch, long? Head, double? Recorded, long Lag, int LockWaits,
    string? Trouble, RecentLoad? Load = null);

/// <summary>A partition.</summary>
/// <param name="Owner">The process that owns it.</param>
/// <param name="Epoch">The epoch of its owner.</param>
/// <param name="Head">The offset after its last durable record.</param>
/// <param name="Trouble">What is wrong with it; null for nothing.</param>
/// <param name="OtherProcesses">The other processes that own partitions.</param>
/// <param name="Projections">The projections and reactions that run on it.</param>
/// <param name="LockWaits">The aggregates that most requests wait for.</param>
/// <param name="Journal">Its journal; null where only the owner's machine reaches the store.</param>
/// <param name="Load">Its recent commands; null until they are known.</param>
internal sealed record PartitionReport(
    string? Owner, long? Epoch, long? Head, string? Trouble, IReadOnlyList<string> OtherProcesses, IReadOnlyList<ProjectionRow> Projections,
    IReadOnlyList<LockWaitRow> LockWaits, JournalReport? Journal, RecentLoad? Load = null)
{
    /// <inheritdoc cref="PartitionSummary.Address"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Address { get; init; }
}

/// <summary>An aggregate that requests wait for.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Holder">What holds it.</param>
/// <param name="Waiting">How many wait.</param>
internal sealed record LockWaitRow(string Stream, string Holder, int Waiting);

/// <summary>A projection on a partition.</summary>
/// <param name="Name">Its name.</param>
/// <param name="State">What it does.</param>
/// <param name="Checkpoint">The first record that it has not applied.</param>
/// <param name="Lag">How many it has to apply.</param>
/// <param name="Error">What is wrong; null for nothing.</param>
internal sealed record ProjectionRow(string Name, string State, long Checkpoint, long Lag, string? Error);

/// <summary>The journal of a partition.</summary>
/// <param name="Start">The first offset that is kept.</param>
/// <param name="RecoveryPoint">Where the next owner begins to replay.</param>
/// <param name="Ledgers">Its ledgers, in order.</param>
internal sealed record JournalReport(long Start, long RecoveryPoint, IReadOnlyList<LedgerRow> Ledgers)
{
    public static JournalReport Of(JournalOffset start, RecoveryPoint? recoveryPoint, IEnumerable<JournalLedger> ledgers) => new(
        start.Value, (recoveryPoint?.Offset ?? start).Value,
        [.. ledgers.Select(ledger => new LedgerRow(ledger.Id.Value, ledger.First.Value, ledger.Rewritten?.Value))]);
}

/// <summary>A ledger of a journal.</summary>
/// <param name="Id">Its id.</param>
/// <param name="First">The offset of its first record.</param>
/// <param name="RewrittenAs">The ledger that has its records now, without the expired ones; null for itself.</param>
internal sealed record LedgerRow(long Id, long First, long? RewrittenAs);

/// <summary>A partition and its journal in one row.</summary>
/// <param name="Partition">Its number.</param>
/// <param name="Owner">The process that owns it; null if none does, or that is unknown.</param>
/// <param name="Epoch">The epoch of its last owner; null if unknown.</param>
/// <param name="First">The offset of its first retained record; null if the journal was not read.</param>
/// <param name="Next">The offset after its last durable record; null if unknown.</param>
/// <param name="Ledgers">How many ledgers its journal has; null if the journal was not read.</param>
/// <param name="Replayed">How many records the next owner replays; null if the journal was not read.</param>
internal sealed record PartitionSummary(int Partition, string? Owner, long? Epoch, long? First, long? Next, int? Ledgers, long? Replayed)
{
    /// <summary>The text of the book's placement rule.</summary>
    public string Placement { get; init; } = PlacementRule.Spread.ToString();

    /// <summary>Where its owner listens; null unless that is a silo or replica, and the coordinator could be asked.</summary>
    public string? Address { get; init; }

    public static PartitionSummary Of(int partition, string? owner, long? epoch, long? head, JournalReport? journal) =>
        new(partition, owner, epoch, journal?.Start, head, journal?.Ledgers.Count, head - journal?.RecoveryPoint);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(PartitionPage))]
[JsonSerializable(typeof(PartitionReport))]
internal sealed partial class PartitionJson : JsonSerializerContext;
