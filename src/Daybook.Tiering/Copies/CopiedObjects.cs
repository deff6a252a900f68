using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Tiering.Copies;

/// <summary>Writes the objects of a copied ledger, and reads them back.</summary>
internal sealed class CopiedObjects(IUnderStore under)
{
    /// <summary>Runs after each object, so that others get the disk and the network, too.</summary>
    public Func<CancellationToken, ValueTask> Rest { get; set; } = static _ => default;

    /// <summary>Whether a damaged entry of a derived ledger fails its copy, even if the ledger's store does not notice.</summary>
    public bool VerifiesDerived { get; init; }

    /// <summary>Stores the entries of a ledger up to one of them, and reads them back.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="last">The last entry to copy.</param>
    /// <param name="rest">What follows it in the copy as one more entry; empty for nothing.</param>
    /// <param name="begun">Has the prefix of the objects, and those that are there already.</param>
    /// <param name="cancellationToken">Stops between two objects.</param>
    /// <param name="start">The entries that need not be read; null for none.</param>
    /// <returns>The complete copy.</returns>
    public async ValueTask<LedgerCopy> StoreAsync(
        ILedgerReader ledger, EntryId last, ReadOnlyMemory<byte> rest, LedgerCopy begun, CancellationToken cancellationToken,
        CopiedStart? start = null)
    {
        var there = begun.Earlier?[^1].End ?? 0;
        using var packer = new PagePacker(async (number, content) =>
        {
            if (number < there)
                return; // the same entries make the same objects
            await under.PutAsync(begun.NameOf(number), content, cancellationToken).ConfigureAwait(false);
            await Rest(cancellationToken).ConfigureAwait(false);
        });
        if (start is not null)
            packer.Resume(start);
        var verifies = VerifiesDerived && JournalCheck.IsDerived(ledger.Metadata.Span);
        await foreach (var entry in ledger.ReadAsync(new EntryId(start?.Entries ?? 0), last, cancellationToken).ConfigureAwait(false))
        {
            if (verifies)
                JournalCheck.VerifyEntry(ledger.Id, entry);
            await packer.AddAsync(entry.Data).ConfigureAwait(false);
        }
        if (!rest.IsEmpty)
            await packer.AddAsync(rest).ConfigureAwait(false);
        var index = await packer.EndAsync(ledger.Id, ledger.Metadata).ConfigureAwait(false);
        await under.PutAsync(begun.IndexName, index, cancellationToken).ConfigureAwait(false);
        var copy = begun with
        {
            State = CopyState.Complete,
            Entries = last.Value + (rest.IsEmpty ? 1 : 2),
            Metadata = ledger.Metadata.ToArray(),
            IndexBytes = index.Length,
            IndexChecksum = Crc32C.Compute(index),
        };
        await VerifyAsync(copy, cancellationToken, there).ConfigureAwait(false);
        return copy;
    }

    /// <summary>Reads a copy from where it is.</summary>
    /// <param name="copy">The copy.</param>
    /// <param name="cancellationToken">Stops between two objects.</param>
    /// <param name="from">The first object to read.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/> or <see cref="ErrorCode.NoSuchObject"/>,
    /// naming the object.</exception>
    public async ValueTask VerifyAsync(LedgerCopy copy, CancellationToken cancellationToken, int from = 0)
    {
        var index = await ReadIndexAsync(copy, cancellationToken).ConfigureAwait(false);
        var content = new byte[(int)Math.Min(index.Bytes, PageIndex.ObjectBytes)];
        for (var page = from * PageIndex.PagesPerObject; page < index.Count; page += PageIndex.PagesPerObject)
        {
            var name = copy.NameOf(page / PageIndex.PagesPerObject);
            var part = content.AsMemory(0, (int)Math.Min(content.Length, index.Bytes - ((long)page * PageIndex.PageBytes)));
            await ReadAsync(name, part, cancellationToken).ConfigureAwait(false);
            for (var (at, next) = (0, page); at < part.Length; at += PageIndex.PageBytes, next++)
            {
                if (!index.Verifies(next, part.Span.Slice(at, index.LengthOf(next))))
                    throw UnderStoreErrors.Damaged(under.Place, name);
            }
            await Rest(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Reads what a longer copy needs to continue with the first entry that begins in a page.</summary>
    /// <returns>Null if the object with that page is damaged or gone.</returns>
    public async ValueTask<CopiedStart?> TryReadStartAsync(LedgerCopy copy, PageIndex index, int page, CancellationToken cancellationToken)
    {
        var (number, before) = Math.DivRem(page, PageIndex.PagesPerObject);
        var content = new byte[(before * PageIndex.PageBytes) + index.LengthOf(page)];
        try
        {
            await ReadAsync(copy.NameOf(number), content, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchObject)
        {
            return null;
        }
        for (var (at, next) = (0, page - before); next <= page; at += PageIndex.PageBytes, next++)
        {
            if (!index.Verifies(next, content.AsSpan(at, index.LengthOf(next))))
                return null;
        }
        return new CopiedStart(index, page, content.AsMemory(0, (before * PageIndex.PageBytes) + index.RowOf(page).Start));
    }

    /// <summary>Reads the index of a copy.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/> or <see cref="ErrorCode.NoSuchObject"/>.</exception>
    public async ValueTask<PageIndex> ReadIndexAsync(LedgerCopy copy, CancellationToken cancellationToken)
    {
        var bytes = new byte[copy.IndexBytes];
        await ReadAsync(copy.IndexName, bytes, cancellationToken).ConfigureAwait(false);
        return PageIndex.BelongsTo(copy, bytes) ? new PageIndex(bytes) : throw UnderStoreErrors.Damaged(under.Place, copy.IndexName);
    }

    private async ValueTask ReadAsync(string name, Memory<byte> destination, CancellationToken cancellationToken)
    {
        if (await under.ReadAsync(name, 0, destination, cancellationToken).ConfigureAwait(false) < destination.Length)
            throw UnderStoreErrors.Damaged(under.Place, name);
    }
}
