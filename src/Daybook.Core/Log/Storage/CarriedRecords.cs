using Daybook.Coordination;

namespace Daybook;

/// <summary>The coordination records that backup, restore, promotion and re-partitioning copy unchanged. Each is JSON.</summary>
internal static class CarriedRecords
{
    /// <summary>The records are one level below these.</summary>
    public static IReadOnlyList<string> Prefixes { get; } = [ShapeRecords.Prefix];

    public static async ValueTask<IReadOnlyList<CoordinationRecord>> ReadAsync(
        ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var records = new List<CoordinationRecord>();
        foreach (var prefix in Prefixes)
        {
            foreach (var key in await coordinator.ListAsync(prefix, cancellationToken).ConfigureAwait(false))
            {
                if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                    records.Add(record);
            }
        }
        return records;
    }
}
