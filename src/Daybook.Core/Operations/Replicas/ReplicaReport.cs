using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Ledgers;

namespace Daybook.Core.Operations;

/// <summary>Whether all copies of a book's ledgers are there.</summary>
/// <param name="Ledgers">How many ledgers were looked at; null in a store that keeps one copy of each,
/// and where the store is out of reach.</param>
/// <param name="Missing">The fragments that lack copies; the first of them.</param>
/// <param name="MissingCount">How many there are.</param>
internal sealed record ReplicaReport(int? Ledgers, IReadOnlyList<FragmentRow> Missing, int MissingCount);

/// <summary>A run of entries whose copies are on the same bookies.</summary>
/// <param name="Partition">The partition whose journal it is part of.</param>
/// <param name="Ledger">Its ledger.</param>
/// <param name="First">Its first entry there.</param>
/// <param name="Ensemble">The bookies that hold it.</param>
/// <param name="Gone">Those of them that are not running.</param>
internal sealed record FragmentRow(int Partition, long Ledger, long First, IReadOnlyList<string> Ensemble, IReadOnlyList<string> Gone)
{
    /// <summary>Those of them that lack entries or do not answer; empty where that was not checked.</summary>
    public IReadOnlyList<string> Lacking { get; init; } = [];

    public static FragmentRow Of(int partition, LedgerId ledger, ReplicatedFragment fragment) =>
        new(partition, ledger.Value, fragment.First.Value, fragment.Ensemble, fragment.Gone);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ReplicaReport))]
[JsonSerializable(typeof(IReadOnlyList<FragmentRow>))]
internal sealed partial class ReplicaJson : JsonSerializerContext;
