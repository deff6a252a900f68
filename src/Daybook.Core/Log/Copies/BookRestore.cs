using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Creates a book from an image: first its ledgers, under their old ids because records refer to them, then its coordination records, and
/// last its id. The id is new, so that positions and read models of the original are rejected instead of misread.
/// </summary>
/// <param name="image">What is restored.</param>
/// <param name="source">Reads the ledgers of the image.</param>
/// <param name="to">Where the book goes.</param>
/// <param name="id">The id of the new book.</param>
internal sealed class BookRestore(BookImage image, ILedgerStore source, StoredBook to, Guid id)
{
    private readonly NewBook _book = new(to, id, CopyKind.Backup);

    /// <summary>Where the new book ends; null for the end of the image.</summary>
    public BookPosition? Position { get; init; }

    /// <summary>When the new book ends; null for the end of the image.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Whether the new book's reactions, outlets and timers wait for an operator.</summary>
    public bool TurnsSideEffectsOff { get; init; }

    /// <summary>Receives the level that the book had before its side effects were turned off.</summary>
    public Action<Version>? TurnedSideEffectsOff { get; init; }

    /// <summary>For a clone, which reads whole ledgers where they are: makes the offload record of a ledger with new metadata.</summary>
    public Func<LedgerId, byte[], byte[]>? Share { get; init; }

    /// <param name="checkLedgers">Gets the ledgers that are needed before anything is written, and throws if one is incomplete.</param>
    /// <param name="cancellationToken">Stops it; what was written does not open.</param>
    /// <returns>The position at which the new book ends.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is a book. Others: the image cannot be read, or
    /// has nothing up to the requested end.</exception>
    public async ValueTask<BookPosition> RunAsync(Func<IEnumerable<LedgerId>, ValueTask> checkLedgers, CancellationToken cancellationToken)
    {
        await _book.FindEarlierAsync(cancellationToken).ConfigureAwait(false);
        var whole = new BookCut(image.Ends, image.Manifests(), new Dictionary<LedgerId, LedgerEnd>());
        var cut = await whole.UpToAsync(source, Position, Time, image.Taken, cancellationToken).ConfigureAwait(false);
        await checkLedgers(cut.Ledgers).ConfigureAwait(false);
        var (former, map) = (image.Former(), new PartitionMap(cut.Ends.Count, PlacementRule.FromStored(image.Placement)));
        var carried = await RewindAsync(whole, cut, former, cancellationToken).ConfigureAwait(false);
        var incoming = await IncomingLedgers.OpenAsync(to.Ledgers, to.Coordinator, cancellationToken).ConfigureAwait(false);
        await _book.ClaimAsync(earlier: null, cancellationToken).ConfigureAwait(false);
        await CopyLedgersAsync(cut, incoming, cancellationToken).ConfigureAwait(false);
        await incoming.RecordAsync(map, cancellationToken).ConfigureAwait(false);

        await _book.CarryAsync(carried, static subscription => subscription, cancellationToken).ConfigureAwait(false);
        if (former is not null)
            await former.UpTo(cut.Ends).WriteAsync(to.Coordinator, cancellationToken).ConfigureAwait(false);
        var withCeiling = NewBook.CeilingOver(cut.Journals.Values);
        foreach (var (partition, journal) in cut.Journals)
        {
            var raised = withCeiling(journal) with { Epoch = new Epoch(journal.Epoch.Value + NewBook.EpochGap) };
            await _book.WriteManifestAsync(partition, raised, cancellationToken).ConfigureAwait(false);
        }
        if (TurnsSideEffectsOff)
            await TurnSideEffectsOffAsync(cancellationToken).ConfigureAwait(false);
        await _book.CompleteAsync(cancellationToken).ConfigureAwait(false);
        return BookImage.PositionAt(id, cut.Ends);
    }

    /// <summary>The backup of an early release has no record of its naming, which its ledgers then show.</summary>
    private async ValueTask TurnSideEffectsOffAsync(CancellationToken cancellationToken)
    {
        var (naming, stored) = await NamingRecord.FindAsync(source, to.Coordinator, cancellationToken).ConfigureAwait(false);
        await SideEffectRecord.TurnOffAsync(to.Coordinator, naming, stored.Level, cancellationToken).ConfigureAwait(false);
        TurnedSideEffectsOff?.Invoke(stored.Level);
    }

    /// <summary>The coordination records of the image, with consumers and dead letters as they were at the cut.</summary>
    private async ValueTask<List<CoordinationRecord>> RewindAsync(
        BookCut whole, BookCut cut, FormerPositions? former, CancellationToken cancellationToken)
    {
        var (readers, taken) = (whole.Readers(source), Time > image.Taken ? Time.Value : image.Taken);
        var dropped = await DroppedCommands.FindAsync(readers, cut.Ends, whole.Ends, taken, cancellationToken).ConfigureAwait(false);
        var records = await new SubscriptionRestore(id, cut, dropped, new EarlierCut(readers, cut.Ends) { Taken = taken })
            .RunAsync(image.Carried(), cancellationToken).ConfigureAwait(false);
        var hasMoved = former?.IsWithin(cut.Ends) ?? true;
        return [.. LetterCopies.Restore(ProgressCopies.Restore(records, cut, dropped), cut.Ends, Time, dropped.Since, hasMoved)];
    }

    private async ValueTask CopyLedgersAsync(BookCut cut, IncomingLedgers incoming, CancellationToken cancellationToken)
    {
        foreach (var ledger in cut.Ledgers)
        {
            var reader = await source.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
            var metadata = LedgerOrigin.TryRead(reader.Metadata.Span) is { } origin
                ? (origin with { Book = id }).ToBytes()
                : reader.Metadata.ToArray();
            if (Share is not null && !cut.Cuts.ContainsKey(ledger))
            {
                await _book.WriteAsync(BookKeys.OffloadedLedger(ledger), Share(ledger, metadata), cancellationToken).ConfigureAwait(false);
                continue;
            }
            var end = cut.Cuts.GetValueOrDefault(ledger, new LedgerEnd(reader.LastAddConfirmed.Value + 1, default));
            var copier = new LedgerCopier(await incoming.CreateAsync(ledger, metadata, cancellationToken).ConfigureAwait(false));
            await using var closing = copier.ConfigureAwait(false);
            await copier.CopyAsync(reader, end, cancellationToken).ConfigureAwait(false);
        }
        if (image.LedgerRecords().Select(copy => copy.Ledger).ToList() is [_, ..] all)
            await incoming.PassAsync(all.MaxBy(ledger => ledger.Value), cancellationToken).ConfigureAwait(false);
    }
}
