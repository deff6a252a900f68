using Daybook.Core.Log;

namespace Daybook;

/// <summary>One silo's copy of the stored <see cref="Assignment"/>. The record only saves moves: leases and fences decide who owns a
/// partition, whatever it says.</summary>
/// <remarks>One read or write at a time, and any number of readers of the properties.</remarks>
/// <param name="book">Has the record.</param>
/// <param name="partitions">The number of partitions.</param>
internal sealed class AssignmentRecord(Func<StoredBook> book, int partitions)
{
    private volatile Copy _copy = new(null, null, IsLost: false);

    /// <summary>The last one that was read or written. It stays when the record is lost, so that no partition moves.</summary>
    public Assignment? Last => _copy.Last;

    /// <summary>Whether the last read found no record, or a damaged one.</summary>
    public bool IsLost => _copy.IsLost;

    public async Task ReadAsync(CancellationToken abandoned)
    {
        var record = await book().ReadAssignmentAsync(abandoned).ConfigureAwait(false);
        abandoned.ThrowIfCancellationRequested(); // it may have been overtaken
        var stored = record is null ? null : Assignment.TryRead(record.Value.Span, partitions);
        _copy = new Copy(stored ?? Last, record?.Version, IsLost: stored is null);
    }

    /// <summary>Replaces the record that was read last. If another silo has done so first, it reads that one instead.</summary>
    public async Task WriteAsync(Assignment next, CancellationToken abandoned)
    {
        try
        {
            var record = await book().PutAssignmentAsync(next.ToBytes(), _copy.Version, abandoned).ConfigureAwait(false);
            abandoned.ThrowIfCancellationRequested();
            _copy = new Copy(next, record.Version, IsLost: false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            await ReadAsync(abandoned).ConfigureAwait(false);
        }
    }

    private sealed record Copy(Assignment? Last, long? Version, bool IsLost);
}
