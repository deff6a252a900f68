using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>A queued command as its row and its dead letter store it. The layout is in docs/internals/journal-format.md.</summary>
internal sealed record OutboxEntry
{
    public const int NewestFormat = 1;

    public required int Format { get; init; }

    /// <summary>The id under which the book records it.</summary>
    public required Guid Id { get; init; }

    /// <summary>Whether the application chose the id, so that another command may have it too.</summary>
    public bool IsIdGiven { get; init; }

    /// <summary>With a given id, the command's fingerprint when it was queued. A removal or a release may change its content later.
    /// </summary>
    public ulong Fingerprint { get; init; }

    public required DateTimeOffset At { get; init; }

    public required string Type { get; init; }

    /// <summary>The stored name of its first aggregate.</summary>
    public required string Stream { get; init; }

    /// <summary>Its other aggregates; null if the row does not record them.</summary>
    public string[]? Others { get; init; }

    /// <summary>The book that it was queued for; null if that was not known.</summary>
    public Guid? Book { get; init; }

    /// <summary>The command as a timer stores it: with its shape, and its personal data encrypted.</summary>
    [JsonConverter(typeof(CommandBodyConverter))]
    public required byte[] Body { get; init; }

    public string? Tenant { get; init; }

    public string? User { get; init; }

    public string? CorrelationId { get; init; }

    public string? CausationId { get; init; }

    public string? TraceParent { get; init; }

    public long? Expected { get; init; }

    /// <summary>Replaces <see cref="Expected"/> if several versions are allowed.</summary>
    public string? ExpectedSet { get; init; }

    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>In a dead letter, the reason of the rejection.</summary>
    public string? Rejection { get; init; }

    /// <summary>In a dead letter, the code of the failure.</summary>
    public ErrorCode? Failure { get; init; }

    /// <exception cref="DaybookException">The content is damaged, or of a later format.</exception>
    public static OutboxEntry Parse(string content)
    {
        try
        {
            var entry = JsonSerializer.Deserialize(content, OutboxJson.Default.OutboxEntry) ?? throw new JsonException();
            return entry.Format == NewestFormat ? entry : throw new DaybookException(ErrorCode.NewerFormat,
                $"A command in the outbox has format {entry.Format}. Run the release of Daybook that queued it.");
        }
        catch (JsonException e)
        {
            throw new DaybookException(ErrorCode.Corrupted, "A command in the outbox is damaged. Repair or delete it.", e);
        }
    }

    /// <returns>Null if the row cannot be read.</returns>
    public static OutboxEntry? TryParse(OutboxRow row)
    {
        try
        {
            return Parse(row.Content);
        }
        catch (DaybookException)
        {
            return null;
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, OutboxJson.Default.OutboxEntry);

    /// <summary>From when its id is searched. A given id may be older than its row. The first second is reserved for imports.</summary>
    public DateTimeOffset Cause() => IsIdGiven ? DateTimeOffset.FromUnixTimeSeconds(2) : At;

    public string? ScopeName() => Headers?.GetValueOrDefault(TenantScope.Header);

    public TenantScope Scope() => ScopeName() is { } tenant ? TenantScope.Named(tenant) : default;

    public CommandOptions Options() => Scope().Qualify(new CommandOptions
    {
        Tenant = Tenant, User = User, CorrelationId = CorrelationId, CausationId = CausationId, Headers = Headers,
        ExpectedVersion = ExpectedSet is { } set ? new(set)
            : Expected is { } version ? ExpectedVersion.Exactly(new(version)) : ExpectedVersion.Any,
        RequestHash = Fingerprint,
    });
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, UseStringEnumConverter = true, MaxDepth = 128)]
[JsonSerializable(typeof(OutboxEntry))]
internal sealed partial class OutboxJson : JsonSerializerContext;
