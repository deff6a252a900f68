using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Makes an aggregate independent of its first events, before they are deleted.</summary>
internal static class KeptState
{
    /// <summary>Sees to it that there is a durable snapshot that this program can read.</summary>
    /// <param name="owner">The owner of the stream.</param>
    /// <param name="stream">The stream.</param>
    /// <param name="model">Its aggregate.</param>
    /// <param name="snapshot">One that will do if it can be read; none to have one written.</param>
    /// <exception cref="DaybookException">The state cannot be written, or not be read back. Its events are needed then.</exception>
    public static async Task KeepAsync(PartitionOwner owner, StreamId stream, AggregateModel model, Location snapshot)
    {
        if (!snapshot.IsNone && IsReadable(model, await ReadAsync(owner, snapshot).ConfigureAwait(false)))
            return;
        var request = new SnapshotRequest(stream, model);
        owner.Post(request);
        var written = await ReadAsync(owner, await request.Task.ConfigureAwait(false)).ConfigureAwait(false);
        if (!written.IsDeletion && !IsReadable(model, written))
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"The snapshot of stream '{stream}' cannot be read back, so its events cannot be deleted.");
    }

    private static ValueTask<StoredSnapshot> ReadAsync(PartitionOwner owner, Location snapshot) =>
        new RecordReader(owner.Journal.Reader).ReadSnapshotAsync(snapshot, CancellationToken.None);

    private static bool IsReadable(AggregateModel model, StoredSnapshot snapshot) =>
        model.Trusts(snapshot.Fingerprint) && model.Form.IsFaithful(snapshot.State);
}
