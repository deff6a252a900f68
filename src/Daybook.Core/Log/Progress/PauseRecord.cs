using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>The coordination record that lists the paused consumers. It is written from level 0.6.0 on, and never deleted. The layout is in
/// docs/internals/journal-format.md.</summary>
/// <param name="Format">The version of the layout.</param>
/// <param name="Revision">Rises with each change; 0 for a book without the record.</param>
/// <param name="Consumers">Ordered by name.</param>
internal sealed record PauseRecord(int Format, long Revision, IReadOnlyList<StoredPause> Consumers)
{
    private const int NewestFormat = 1;

    public static PauseRecord None { get; } = new(NewestFormat, 0, []);

    /// <exception cref="DaybookException">The record cannot be read, is damaged, or has a later format.</exception>
    public static async ValueTask<PauseRecord> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        Parse(await coordinator.ReadAsync(BookKeys.Pauses, cancellationToken).ConfigureAwait(false));

    /// <summary>Adds a pause. A consumer that is paused keeps the one that it has.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has not migrated yet.</exception>
    public static async ValueTask<PauseRecord> AddAsync(ICoordinator coordinator, StoredPause pause, CancellationToken cancellationToken) =>
        await StoredBook.ReadLevelAsync(coordinator, cancellationToken).ConfigureAwait(false) >= BookLevels.V06
            ? await ChangeAsync(coordinator, pause.Name, pause, cancellationToken).ConfigureAwait(false)
            : throw new DaybookException(ErrorCode.InvalidArgument,
                "A consumer cannot be paused before the book has migrated. Start the upgraded application first.");

    /// <summary>Removes a consumer's pause, if it has one.</summary>
    public static ValueTask<PauseRecord> RemoveAsync(ICoordinator coordinator, string consumer, CancellationToken cancellationToken) =>
        ChangeAsync(coordinator, consumer, null, cancellationToken);

    /// <returns>Null if the consumer is not paused.</returns>
    public StoredPause? Find(string consumer) => Consumers.FirstOrDefault(each => each.Name == consumer);

    private static async ValueTask<PauseRecord> ChangeAsync(
        ICoordinator coordinator, string consumer, StoredPause? pause, CancellationToken cancellationToken)
    {
        for (; ; cancellationToken.ThrowIfCancellationRequested())
        {
            var record = await coordinator.ReadAsync(BookKeys.Pauses, cancellationToken).ConfigureAwait(false);
            var found = Parse(record);
            if ((found.Find(consumer) is null) == (pause is null))
                return found;
            var consumers = pause is null ? found.Consumers.Where(each => each.Name != consumer) : found.Consumers.Append(pause);
            var changed = new PauseRecord(
                NewestFormat, found.Revision + 1, [.. consumers.OrderBy(each => each.Name, StringComparer.Ordinal)]);
            var bytes = JsonSerializer.SerializeToUtf8Bytes(changed, PauseRecordJson.Default.PauseRecord);
            if (await coordinator.TryWriteAsync(BookKeys.Pauses, bytes, record?.Version, cancellationToken).ConfigureAwait(false)
                is not null)
                return changed;
        }
    }

    private static PauseRecord Parse(CoordinationRecord? record)
    {
        if (record is null)
            return None;
        var parsed = VersionedRecord.Parse(record.Key, record.Value.Span, NewestFormat, PauseRecordJson.Default.PauseRecord);
        return parsed is { Format: NewestFormat, Revision: > 0, Consumers: { } consumers }
            && consumers.All(each => each is { Name.Length: > 0 }) && consumers.DistinctBy(each => each.Name).Count() == consumers.Count
            ? parsed
            : throw VersionedRecord.Damaged(record.Key, "It is not a list of paused consumers.");
    }
}

/// <summary>The pause of one consumer.</summary>
/// <param name="Name">Its name as in its status, so with the prefix for a reaction or outlet.</param>
/// <param name="Since">When it was paused.</param>
/// <param name="Reason">What the operator has noted; null for nothing.</param>
internal sealed record StoredPause(string Name, DateTimeOffset Since, string? Reason);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(PauseRecord))]
internal sealed partial class PauseRecordJson : JsonSerializerContext;
