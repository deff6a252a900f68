using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Backups;

/// <summary>The backup whose ledgers the next one may reuse. It can be that of a copy of the book, which has the same book and ledger ids
/// and can reach the same lengths with other entries. So reuse is decided by content.</summary>
/// <param name="book">The book that is backed up now.</param>
/// <param name="image">The earlier backup; null if there is none.</param>
/// <param name="ledgers">Its ledgers.</param>
internal sealed class EarlierBackup(StoredBook book, BookImage? image, TieredLedgerStore? ledgers) : IAsyncDisposable
{
    private readonly LedgerCopies _offloaded = new(book.Coordinator);

    /// <summary>The metadata of the last link that had the same command in both. A partition's links are compared before its runs.
    /// </summary>
    private ReadOnlyMemory<byte> _sharedLink;

    public IReadOnlyDictionary<LedgerId, LedgerCopy> Copies { get; } = image?.Copies().ToDictionary() ?? [];

    public static async ValueTask<EarlierBackup> OpenAsync(
        BookImage? image, StoredBook book, IUnderStore under, Scheduler scheduler, CancellationToken cancellationToken) =>
        new(book, image, image is null ? null : await image.OpenLedgersAsync(under, scheduler, cancellationToken).ConfigureAwait(false));

    /// <summary>Whether the backup has a ledger with the content that it has in the book.</summary>
    /// <param name="ledger">The ledger, which has at least as many entries as the copy.</param>
    /// <param name="copy">Its copy in the earlier backup.</param>
    /// <param name="index">The index of that copy.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask<bool> HasAsync(LedgerId ledger, LedgerCopy copy, PageIndex index, CancellationToken cancellationToken)
    {
        if (image!.CutLedgers.Contains(ledger.Value))
            return false;

        // An index has the checksums of all pages, so an offloaded ledger need not be read.
        if (await _offloaded.FindAsync(ledger, cancellationToken).ConfigureAwait(false) is { } own
            && (own.Entries, own.IndexBytes, own.IndexChecksum) == (copy.Entries, copy.IndexBytes, copy.IndexChecksum))
            return true;
        var reader = await book.Ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        if (!reader.Metadata.Span.SequenceEqual(copy.Metadata))
            return false;
        if (JournalCheck.HasOneWriter(copy.Metadata, _sharedLink.Span))
            return true;
        return index.Count > 1 && JournalCheck.IsLink(copy.Metadata)
            ? await EndsAlikeAsync(reader, new EntryId(copy.Entries - 1), cancellationToken).ConfigureAwait(false)
            : await IsEqualAsync(reader, copy, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether the backup's copy of a journal's ledger has the same first entries as the book.</summary>
    public async ValueTask<bool> BeginsAlikeAsync(
        ILedgerReader reader, LedgerCopy copy, long entries, CancellationToken cancellationToken) =>
        ReferenceEquals(copy, Copies.GetValueOrDefault(reader.Id)) && JournalCheck.IsRecentLink(copy.Metadata)
        && reader.Metadata.Span.SequenceEqual(copy.Metadata)
        && await EndsAlikeAsync(reader, new EntryId(entries - 1), cancellationToken).ConfigureAwait(false);

    public ValueTask DisposeAsync() => ledgers?.DisposeAsync() ?? default;

    /// <summary>Compares a journal's entries back to the last that has a command. Its id and time occur in only one history, whereas the
    /// snapshots and ends of transactions after it can be equal in two.</summary>
    private async ValueTask<bool> EndsAlikeAsync(ILedgerReader reader, EntryId last, CancellationToken cancellationToken)
    {
        var copied = await ledgers!.OpenAsync(reader.Id, cancellationToken).ConfigureAwait(false);
        for (var id = last.Value; id >= 0; id--)
        {
            var entry = await reader.ReadAsync(new EntryId(id), cancellationToken).ConfigureAwait(false);
            if (!await IsCopiedAsync(LedgerMark.Of(reader.Id, entry.Id, entry.Data.Span), copied, cancellationToken).ConfigureAwait(false))
                return false;
            if (JournalCheck.HasCommand(reader.Id, entry))
            {
                _sharedLink = reader.Metadata;
                break;
            }
        }
        return true;
    }

    private static async ValueTask<bool> IsCopiedAsync(LedgerMark mark, ILedgerReader copied, CancellationToken cancellationToken)
    {
        try
        {
            return await mark.IsInAsync(copied, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchObject)
        {
            return false;
        }
    }

    /// <summary>Side ledgers without a token can differ anywhere and still end alike, so all their entries count.</summary>
    private static async ValueTask<bool> IsEqualAsync(ILedgerReader reader, LedgerCopy copy, CancellationToken cancellationToken)
    {
        using var packer = new PagePacker(static (_, _) => default);
        var last = new EntryId(copy.Entries - 1);
        await foreach (var entry in reader.ReadAsync(new EntryId(0), last, cancellationToken).ConfigureAwait(false))
            await packer.AddAsync(entry.Data).ConfigureAwait(false);
        return PageIndex.BelongsTo(copy, await packer.EndAsync(reader.Id, reader.Metadata).ConfigureAwait(false));
    }
}
