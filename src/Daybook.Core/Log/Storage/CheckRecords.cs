using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// The coordination records that let a book skip a check that it has passed before. They are caches: a record that is missing, damaged or
/// of another format only makes the check run again. Backups, restores, promotions and re-partitionings must not copy them.
/// </summary>
internal sealed class CheckRecords(string key)
{
    public const int Format = 1;

    /// <summary>The latest keys and erasures of personal data.</summary>
    public static CheckRecords Keys { get; } = new(BookKeys.KeysCheck);

    /// <summary>How far unique values were backfilled, and for which code.</summary>
    public static CheckRecords Unique { get; } = new(BookKeys.UniqueCheck);

    /// <summary>Which marks the stored events were compared with, and what was found.</summary>
    public static CheckRecords Marks { get; } = new(BookKeys.MarksCheck);

    /// <summary>Since when all owners claim command ids.</summary>
    public static CheckRecords Claims { get; } = new(BookKeys.ClaimsCheck);

    /// <summary>When the closed ledgers of a partition can have expired events.</summary>
    public static CheckRecords Retention(PartitionId partition) => new($"{BookKeys.RetentionChecks}/{partition}");

    /// <summary>How far a partition was searched for timers that nothing sends.</summary>
    public static CheckRecords Timers(PartitionId partition) => new($"{BookKeys.TimerChecks}/{partition}");

    /// <summary>Where a partition has personal data that erasing a key leaves readable.</summary>
    public static CheckRecords Exposed(PartitionId partition) => new($"{BookKeys.ExposureChecks}/{partition}");

    public ValueTask<CoordinationRecord?> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        coordinator.ReadAsync(key, cancellationToken);

    public static T? Parse<T>(CoordinationRecord? record, JsonTypeInfo<T> type)
        where T : class, ICheckRecord
    {
        try
        {
            return record is not null && JsonSerializer.Deserialize(record.Value.Span, type) is { Format: Format } parsed
                && parsed.IsWhole() ? parsed : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Changes a record by compare-and-set. Content that stays the same is not written.</summary>
    /// <param name="coordinator">Where it is.</param>
    /// <param name="change">Gets the record, if any, and returns its new content; null to delete it.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task ChangeAsync(
        ICoordinator coordinator, Func<CoordinationRecord?, byte[]?> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var record = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
                var value = change(record);
                if (value is not null && record is not null && record.Value.Span.SequenceEqual(value))
                    return;
                if (value is not null)
                    await SettledWrite.WriteAsync(coordinator, key, value, record?.Version, cancellationToken).ConfigureAwait(false);
                else if (record is not null)
                    await coordinator.DeleteAsync(key, record.Version, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }
}

/// <summary>The content of one of the <see cref="CheckRecords"/>.</summary>
internal interface ICheckRecord
{
    int Format { get; }

    /// <summary>Checks what the deserializer does not, such as the elements of arrays.</summary>
    bool IsWhole() => true;
}
