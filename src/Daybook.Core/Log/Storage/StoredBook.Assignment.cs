using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <content>The record that assigns partitions to silos. Only the placement knows its content.</content>
internal sealed partial record StoredBook
{
    /// <summary>Returns null if there is no record.</summary>
    public ValueTask<CoordinationRecord?> ReadAssignmentAsync(CancellationToken cancellationToken) =>
        Coordinator.ReadAsync(BookKeys.Assignment, cancellationToken);

    /// <summary>Replaces a version of the record, or creates it if the version is null.</summary>
    public ValueTask<CoordinationRecord> PutAssignmentAsync(byte[] value, long? version, CancellationToken cancellationToken) =>
        Coordinator.PutAsync(BookKeys.Assignment, value, version, cancellationToken);
}
