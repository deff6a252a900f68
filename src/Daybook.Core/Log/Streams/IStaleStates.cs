namespace Daybook.Core.Log;

/// <summary>Streams whose events were changed, and whose stored states may not have been replaced yet.</summary>
internal interface IStaleStates
{
    /// <summary>Whether the snapshots and the inline state of a stream cannot be used as they are.</summary>
    bool IsStale(string stream);

    /// <summary>What replaces the newest snapshot of such a stream.</summary>
    ValueTask<StoredSnapshot> RenewAsync(string stream, StreamView view, StoredSnapshot snapshot, CancellationToken cancellationToken);
}
