using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Tiering.Backups;

/// <summary>Copies the ledgers of a backup into another store.</summary>
internal static class RestoredLedgers
{
    /// <summary>Copies a ledger.</summary>
    /// <param name="into">The store.</param>
    /// <param name="from">The ledger.</param>
    /// <param name="end">Where the copy ends.</param>
    /// <param name="metadata">What the copy records about itself.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the store has given the id away.</exception>
    public static async ValueTask CopyAsync(
        this IncomingLedgers into, ILedgerReader from, LedgerEnd end, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken)
    {
        var writer = await into.CreateAsync(from.Id, metadata, cancellationToken).ConfigureAwait(false);
        await using var closing = writer.ConfigureAwait(false);
        await writer.AppendAllAsync(from.ReadAsync(new EntryId(0), new EntryId(end.Entries - 1), cancellationToken)).ConfigureAwait(false);
        if (!end.Rest.IsEmpty)
            await writer.AppendAsync(end.Rest).ConfigureAwait(false);
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
    }
}
