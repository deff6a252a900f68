using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Log;

/// <summary>Whether the owners of a book claim command ids at their <see cref="IdHome"/>. The names are stored.</summary>
internal enum ClaimState
{
    /// <summary>An owner that does not claim has taken a partition over.</summary>
    Off,

    /// <summary>A process is finding out whether all owners claim. One that does not, and arrives meanwhile, makes that void.</summary>
    Checking,

    /// <summary>All owners have claimed from <see cref="ClaimPeriod.Since"/> on.</summary>
    On,

    /// <summary>The book has never had an owner that does not claim.</summary>
    Always,
}

/// <summary>The record of since when all owners claim (docs/design/command-ids.md#when-claims-are-enough). No copy of a book carries it,
/// and without it checked commands also survey all owners.</summary>
/// <param name="Book">The book. A rollback or a separation gives it another id, and so ends the period.</param>
/// <param name="Generation">Counts the times that the state became <see cref="ClaimState.Checking"/>.</param>
/// <param name="State">What is known of the owners.</param>
internal sealed record ClaimPeriod(Guid Book, long Generation, ClaimState State) : ICheckRecord
{
    [JsonPropertyOrder(-1)]
    public int Format { get; init; } = CheckRecords.Format;

    /// <summary>When the state became <see cref="ClaimState.On"/>, in Unix seconds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Since { get; init; }

    /// <summary>The milliseconds of monotonic time that processes have counted since then.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Age { get; init; }

    /// <summary>Whether it is another version of the same record, with no change of the state in between.</summary>
    public bool Continues(ClaimPeriod? earlier) => earlier?.Generation == Generation && earlier.State == State;

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, ClaimPeriodJson.Default.ClaimPeriod);

    bool ICheckRecord.IsWhole() => State != ClaimState.On || Since > 0;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(ClaimPeriod))]
internal sealed partial class ClaimPeriodJson : JsonSerializerContext;
