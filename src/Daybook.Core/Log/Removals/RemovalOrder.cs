using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>An order to remove stored bytes, which the owner of each partition carries out.</summary>
/// <param name="Id">Letters, digits and hyphens. Only one unfinished order has it.</param>
/// <param name="Kind">What is removed, such as <c>redaction</c>.</param>
/// <param name="Content">The details, in a form that the kind defines.</param>
internal sealed record RemovalOrder(string Id, string Kind, string Content)
{
    public const int NewestFormat = 1;

    public int Format { get; set; } = NewestFormat;

    /// <summary>Tells it from an earlier order with the same id. It is set when the order is placed.</summary>
    public Guid Token { get; init; }

    /// <summary>The id of the book in which it was placed.</summary>
    public Guid Book { get; init; }

    /// <inheritdoc cref="RemovalOptions.Force"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Force { get; init; }

    /// <summary>Whether it is small enough for a coordination record.</summary>
    public bool Fits() =>
        JsonSerializer.SerializeToUtf8Bytes(this, RemovalJson.Default.RemovalOrder).Length <= CoordinationKey.MaxValueBytes;
}

/// <summary>How far a partition is with an order.</summary>
/// <param name="Token">The <see cref="RemovalOrder.Token"/>.</param>
/// <param name="Step">The step that is not complete yet.</param>
/// <param name="Next">The records before this offset are edited.</param>
/// <param name="End">The end of the journal when this was last noted.</param>
/// <param name="Error">Why the last attempt failed; null if it has made progress since.</param>
internal sealed record RemovalProgress(
    Guid Token, RemovalStep Step = RemovalStep.Journal, long Next = 0, long End = 0, string? Error = null)
{
    public int Format { get; set; } = RemovalOrder.NewestFormat;

    /// <summary>Whether its states were replaced in a first round, for which the other partitions wait.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNewStates { get; init; }
}

/// <summary>The steps of a removal in one partition. The names are stored.</summary>
internal enum RemovalStep
{
    /// <summary>The ledgers of the journal are rewritten.</summary>
    Journal,

    /// <summary>What was derived from their records is replaced.</summary>
    Derived,

    /// <summary>The stores get rid of the deleted bytes.</summary>
    Purge,

    Done,
}

/// <summary>An unfinished order.</summary>
/// <param name="Id">The <see cref="RemovalOrder.Id"/>.</param>
/// <param name="Kind">The <see cref="RemovalOrder.Kind"/>.</param>
/// <param name="Partitions">How many partitions the book has.</param>
/// <param name="PartitionsDone">How many of them have finished.</param>
/// <param name="Records">The records of the partitions that have begun.</param>
/// <param name="RecordsDone">How many of them are edited.</param>
/// <param name="Error">Why a partition makes no progress; null if none has failed.</param>
internal sealed record RemovalStatus(
    string Id, string Kind, int Partitions, int PartitionsDone, long Records, long RecordsDone, string? Error);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(RemovalOrder))]
[JsonSerializable(typeof(RemovalProgress))]
[JsonSerializable(typeof(RemovalStatus[]))]
internal sealed partial class RemovalJson : JsonSerializerContext;
