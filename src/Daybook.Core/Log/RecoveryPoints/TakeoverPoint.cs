namespace Daybook.Core.Log;

/// <summary>
/// Bounds the number of ledgers that a takeover replays. A program that writes a few records and ends leaves a ledger each time, but may
/// never reach <c>RecoveryPointEvery</c> or live long enough for a recovery point in the background. So the takeover itself writes one.
/// </summary>
internal static class TakeoverPoint
{
    /// <summary>No more than a manifest always holds itself.</summary>
    public const int Ledgers = 128;

    /// <summary>Takes a recovery point if many ledgers follow the last one. The partition must not serve yet.</summary>
    public static async ValueTask TakeIfDueAsync(
        Journal journal, PartitionState state, HeadIndexer heads, CancellationToken cancellationToken)
    {
        var manifest = journal.Manifest;
        if (manifest.Recent.Count <= Ledgers || manifest.Recent[^Ledgers].First <= (manifest.RecoveryPoint?.Offset ?? manifest.Start))
            return;
        await journal.TakeRecoveryPointAsync(
            async writer =>
            {
                using var capture = new RecoveryPointCapture(state, journal.RecoveredNext, writer.Id);
                return await capture.WriteAsync(
                    writer, journal.Epoch, () => heads.SpillAsync(state.Streams, capture.Offset, cancellationToken)).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
    }
}
