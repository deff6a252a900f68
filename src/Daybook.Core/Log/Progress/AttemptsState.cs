using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>The attempts of a reaction at the unfinished events of one partition. The layout is in
/// docs/internals/journal-format.md.</summary>
internal sealed record AttemptsState
{
    private const int NewestFormat = 1;

    public int Format { get; init; } = NewestFormat;

    /// <summary>The owner that wrote it last. No earlier owner may change it.</summary>
    public required long Epoch { get; init; }

    /// <summary>Whether that owner is delivering events that existed at its takeover.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsMarked { get; init; }

    public required IReadOnlyList<EventAttempts> Events { get; init; }

    /// <param name="reaction">The name of the reaction, with its prefix.</param>
    /// <param name="partition">The partition.</param>
    public static string KeyOf(string reaction, PartitionId partition) =>
        $"{BookKeys.Attempts}/{reaction[ProjectionId.ReactionPrefix.Length..]}.{partition}";

    public static string KeyOf(ProjectionId projection, int build, PartitionId partition) =>
        FormattableString.Invariant($"{BookKeys.Attempts}/{projection.Name}.{partition}.v{projection.Version}b{build}");

    /// <summary>Null for no record, and for one that cannot be read: its loss only starts the counts again.</summary>
    public static AttemptsState? TryParse(CoordinationRecord? record)
    {
        try
        {
            return record is not null
                && VersionedRecord.Parse(record.Key, record.Value.Span, NewestFormat, AttemptsJson.Default.AttemptsState) is
                    { Format: NewestFormat, Events: not null } state
                && state.Events.All(each => each is { Event: not null, Count: >= 0, Crashes: >= 0 }) ? state : null;
        }
        catch (DaybookException)
        {
            return null;
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, AttemptsJson.Default.AttemptsState);

    /// <summary>Replaces the record, unless a later owner has written it. A state without content deletes it.</summary>
    public async ValueTask WriteAsync(ICoordinator coordinator, string key, CancellationToken cancellationToken)
    {
        var found = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        if (TryParse(found)?.Epoch > Epoch)
            return;
        if (IsMarked || Events.Count > 0)
            await SettledWrite.WriteAsync(coordinator, key, ToBytes(), found?.Version, cancellationToken).ConfigureAwait(false);
        else if (found is not null)
            await coordinator.DeleteAsync(key, found.Version, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>The attempts at one event.</summary>
/// <param name="Offset">Its record.</param>
/// <param name="Event">A hash of its stream and version (<see cref="AttemptRecord.KeyOf"/>).</param>
/// <param name="Count">How many were made, including one in flight.</param>
/// <param name="Since">When the first one began.</param>
internal sealed record EventAttempts(long Offset, string Event, int Count, DateTimeOffset Since)
{
    /// <summary>During how many of them a process ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Crashes { get; init; }

    /// <summary>Whether the last one is running. For the next owner, that is another crash.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInFlight { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(AttemptsState))]
internal sealed partial class AttemptsJson : JsonSerializerContext;
