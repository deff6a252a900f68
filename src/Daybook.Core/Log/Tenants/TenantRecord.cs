using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>The coordination record of a suspended or deleted tenant. The layout is in docs/internals/journal-format.md.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Since">When the operator gave the order.</param>
internal sealed record TenantRecord(int Format, DateTimeOffset Since)
{
    public const int NewestFormat = 1;

    public const string FirstStep = "commands";

    /// <summary>The step in progress; null once all are done.</summary>
    public string? Step { get; init; }

    /// <inheritdoc cref="TenantStatus.Percent"/>
    public int Percent { get; init; }

    /// <inheritdoc cref="TenantStatus.Error"/>
    public string? Error { get; init; }

    /// <inheritdoc cref="RemovalOptions.Force"/>
    public bool Force { get; init; }

    [JsonIgnore]
    public string Tenant { get; init; } = "";

    /// <summary>Whether it is the record of a deletion, and not of a suspension.</summary>
    [JsonIgnore]
    public bool Deletes { get; init; }

    /// <summary>The stored version that it was read from; null for a new record.</summary>
    [JsonIgnore]
    public long? Version { get; init; }

    /// <exception cref="DaybookException">The record is damaged, or of a later format.</exception>
    public static TenantRecord Parse(CoordinationRecord record) =>
        VersionedRecord.Parse(record.Key, record.Value.Span, NewestFormat, TenantRecordJson.Default.TenantRecord) is
            { Format: NewestFormat } parsed
            ? parsed with { Version = record.Version }
            : throw VersionedRecord.Damaged(record.Key, "It does not describe a tenant.");

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, TenantRecordJson.Default.TenantRecord);

    public TenantStatus ToStatus() => new()
    {
        Name = Tenant, Since = Since, Step = Step, Percent = Percent, Error = Error,
        State = Deletes ? (Step is null ? TenantState.Deleted : TenantState.Deleting)
            : Step is null ? TenantState.Suspended : TenantState.Suspending,
    };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(TenantRecord))]
internal sealed partial class TenantRecordJson : JsonSerializerContext;
