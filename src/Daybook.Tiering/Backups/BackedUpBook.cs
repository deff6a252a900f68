using System.Security.Cryptography;
using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Tiering.Backups;

/// <summary>Finds the id under which the backups of a book are stored, without writing to the book.</summary>
internal static class BackedUpBook
{
    /// <summary>The book's own id. A book that only 0.1.0-preview has opened has none, so one is derived from its oldest entry, which holds
    /// command ids and times: its backups share their ledgers with each other, and never with those of another book.</summary>
    /// <exception cref="DaybookException">The book was moved elsewhere, or its restore was interrupted.</exception>
    public static async ValueTask<Guid> IdAsync(ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken)
    {
        if (await coordinator.ReadAsync(BookIdentity.Key, cancellationToken).ConfigureAwait(false) is not { } record)
        {
            var oldest = await OldestEntryAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
            return new Guid(SHA256.HashData(oldest.Span).AsSpan(0, 16));
        }
        var text = Encoding.ASCII.GetString(record.Value.Span);
        BookIdentity.ExpectHere(text);
        return Guid.TryParse(text, out var id) ? id : throw new DaybookException(ErrorCode.Corrupted,
            $"There is no book to back up: the coordination record '{BookIdentity.Key}' holds '{text}', which is not the id of a book.");
    }

    /// <summary>Empty for a book without records.</summary>
    private static async ValueTask<ReadOnlyMemory<byte>> OldestEntryAsync(
        ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var manifests = await LedgerAudit.ReadManifestsAsync(coordinator, cancellationToken).ConfigureAwait(false);
        foreach (var link in manifests.Values.SelectMany(manifest => manifest.Ledgers).OrderBy(link => link.Stored.Value))
        {
            var reader = await ledgers.OpenAsync(link.Stored, cancellationToken).ConfigureAwait(false);
            if (reader.LastAddConfirmed != EntryId.None)
                return (await reader.ReadAsync(new EntryId(0), cancellationToken).ConfigureAwait(false)).Data;
        }
        return default;
    }
}
