using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>How far <see cref="UnsentTimers"/> has searched a partition without a finding, so that its next owner starts there.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Unmarked">Up to this version, the partition's own stream has no <see cref="TimerMark"/>.</param>
/// <param name="NonePending">No timer is pending after the records before this offset; 0 if that is not known.</param>
internal sealed record TimerSearchRecord(int Format, long Unmarked, long NonePending) : ICheckRecord
{
    public static async ValueTask<TimerSearchRecord> ReadAsync(
        ICoordinator coordinator, PartitionId partition, CancellationToken cancellationToken) =>
        CheckRecords.Parse(
            await CheckRecords.Timers(partition).ReadAsync(coordinator, cancellationToken).ConfigureAwait(false),
            TimerSearchJson.Default.TimerSearchRecord) ?? new(CheckRecords.Format, 0, 0);

    public bool IsWhole() => Unmarked >= 0 && NonePending >= 0;

    public Task WriteAsync(ICoordinator coordinator, PartitionId partition, CancellationToken cancellationToken) =>
        CheckRecords.Timers(partition).ChangeAsync(
            coordinator, _ => JsonSerializer.SerializeToUtf8Bytes(this, TimerSearchJson.Default.TimerSearchRecord), cancellationToken);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(TimerSearchRecord))]
internal sealed partial class TimerSearchJson : JsonSerializerContext;
