using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Operations;

/// <summary>What the page shows first. It has about the same size for ten partitions and for ten thousand.</summary>
/// <param name="Time">When it was seen.</param>
/// <param name="Process">The process that answers.</param>
/// <param name="Troubles">What makes no progress, apart from what has halted; the first of them.</param>
/// <param name="TroubleCount">How many troubles and halts there are.</param>
/// <param name="Processes">The processes that own partitions.</param>
/// <param name="Partitions">All partitions together.</param>
/// <param name="Projections">The projections and reactions.</param>
/// <param name="Halted">Where projections wait for a person, or have tried for too long; the first of them.</param>
/// <param name="Seconds">The commands of this process in each of the last seconds: accepted, refused, failed,
/// median and 99th percentile in milliseconds.</param>
/// <param name="Commands">The commands of this process in the last ten seconds.</param>
/// <param name="Distribution">How the commands of all processes are distributed; null from earlier releases.</param>
/// <param name="OtherLetters">The dead letters that belong to no reaction; null from earlier releases.</param>
internal sealed record OverviewReport(
    DateTimeOffset Time, string Process, IReadOnlyList<Trouble> Troubles, int TroubleCount, IReadOnlyList<ProcessReport> Processes,
    PartitionTotals Partitions,
    IReadOnlyList<ProjectionReport> Projections, IReadOnlyList<HaltReport> Halted, double[][] Seconds,
    IReadOnlyList<CommandReport> Commands, DistributionReport? Distribution = null, IReadOnlyList<LetterCount>? OtherLetters = null);

/// <summary>How well the placement rule suits the recent commands.</summary>
/// <param name="Placement">The rule.</param>
/// <param name="Load">The commands of all partitions; null until they are known.</param>
/// <param name="Busiest">The partition with the most commands; null if there were none.</param>
/// <param name="Seconds">How far back the figures go.</param>
internal sealed record DistributionReport(string Placement, RecentLoad? Load, int? Busiest, double Seconds);

/// <summary>Something that makes no progress.</summary>
/// <param name="What">What it is, such as <c>partition 3</c>.</param>
/// <param name="Why">The reason, in a sentence without the subject.</param>
/// <param name="OtherPartitions">How many more partitions have the same trouble.</param>
internal sealed record Trouble(string What, string Why, int OtherPartitions = 0);

/// <summary>A process that owns partitions.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Partitions">How many it owns.</param>
/// <param name="Recorded">How many records they get in a second; null until that is known.</param>
internal sealed record ProcessReport(string Name, int Partitions, double? Recorded);

/// <summary>The partitions of a book together.</summary>
/// <param name="Count">How many there are.</param>
/// <param name="Owned">How many have an owner that answers.</param>
/// <param name="Records">How many records their journals have had.</param>
/// <param name="Recorded">How many they get in a second; null until that is known.</param>
/// <param name="InDoubt">For how many seconds the oldest prepared transaction has waited for its decision.</param>
/// <param name="Stalled">For how many seconds the oldest append has waited for the ledger.</param>
/// <param name="LockWaits">How many requests wait for an aggregate that another one holds.</param>
internal sealed record PartitionTotals(int Count, int Owned, long Records, double? Recorded, double InDoubt, double Stalled, int LockWaits);

/// <summary>A build of a projection, or a reaction, over all partitions.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kind"><c>projection</c> or <c>reaction</c>.</param>
/// <param name="Version">Its version.</param>
/// <param name="Build">Its build.</param>
/// <param name="IsCurrent">Whether readers see it.</param>
/// <param name="State">The state that most needs a look.</param>
/// <param name="Partitions">On how many partitions it runs.</param>
/// <param name="Lag">How many records are to be applied.</param>
/// <param name="Applied">How many it applies in a second; null until that is known.</param>
/// <param name="Skipped">How many events operators have left out.</param>
/// <param name="DeadLetters">How many dead letters of a reaction wait for an operator.</param>
/// <param name="Order">The view of the build; null for a reaction, and if it is not known.</param>
/// <param name="OrderReason">Why it has that view.</param>
internal sealed record ProjectionReport(
    string Name, string Kind, int Version, int Build, bool IsCurrent, string State, int Partitions, long Lag, double? Applied, int Skipped,
    int DeadLetters, string? Order = null, string? OrderReason = null);

/// <summary>A projection that has halted on a partition.</summary>
/// <param name="Projection">Its name.</param>
/// <param name="Title">How people call it.</param>
/// <param name="Build">Its build.</param>
/// <param name="State">What it does.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The offset of the event; null when it is not because of one.</param>
/// <param name="Stream">The event's stream.</param>
/// <param name="Version">Its version there.</param>
/// <param name="Type">Its type.</param>
/// <param name="Error">What is wrong.</param>
/// <param name="Attempts">How many attempts have failed.</param>
internal sealed record HaltReport(
    string Projection, string Title, int Build, string State, int Partition, long? Offset, string? Stream, long? Version, string? Type,
    string? Error, int Attempts)
{
    /// <inheritdoc cref="Projections.ProjectionStatus.IsIncomplete"/>
    public bool IsIncomplete { get; init; }

    /// <inheritdoc cref="Projections.ProjectionStatus.IsOutOfOrder"/>
    public bool IsOutOfOrder { get; init; }

    /// <summary>On how many more partitions the same failure has halted it.</summary>
    public int OtherPartitions { get; init; }
}

/// <summary>The commands of one type.</summary>
/// <param name="Name">The type.</param>
/// <param name="Rate">How many there are in a second.</param>
/// <param name="Refused">How many of them are rejected or in conflict.</param>
/// <param name="Failed">How many fail.</param>
/// <param name="Median">Their median, in milliseconds.</param>
/// <param name="P99">Their 99th percentile, in milliseconds.</param>
internal sealed record CommandReport(string Name, double Rate, double Refused, double Failed, double Median, double P99);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(OverviewReport))]
internal sealed partial class OverviewJson : JsonSerializerContext;
