using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>A journal, and how far it was durable when it was measured.</summary>
/// <param name="Manifest">Its manifest; without ledgers for a partition that never had an owner.</param>
/// <param name="Next">The offset after its last durable record.</param>
internal sealed record JournalEnd(JournalManifest Manifest, JournalOffset Next)
{
    /// <summary>The number of that record, if the last ledger has it.</summary>
    public SequenceNumber Number { get; init; }
}

/// <summary>Finds out how far the journals of a book are durable while others write them, and where to cut them.</summary>
/// <param name="ledgers">Where their ledgers are.</param>
/// <param name="coordinator">Where their manifests are.</param>
/// <param name="partitions">How many there are.</param>
/// <param name="owned">The end of a journal that this process writes; null for others.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
internal sealed class JournalEnds(
    ILedgerStore ledgers, ICoordinator coordinator, int partitions, Func<PartitionId, JournalOffset?> owned, Scheduler scheduler,
    TimeProvider time)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(10);

    /// <summary>By then what was decided at a moment is durable, or its owner is stuck.</summary>
    private static readonly TimeSpan s_inFlight = TimeSpan.FromMilliseconds(100);

    /// <summary>By then a writer on another machine has reported what is durable.</summary>
    private static readonly TimeSpan s_report = TimeSpan.FromSeconds(1);

    private readonly ManifestRecord[] _manifests =
        [.. Enumerable.Range(0, partitions).Select(i => new ManifestRecord(coordinator, BookKeys.Manifest(new PartitionId(i))))];

    /// <summary>The end of each journal, one after the other.</summary>
    public async ValueTask<JournalEnd[]> MeasureAsync(CancellationToken cancellationToken)
    {
        var ends = new JournalEnd[partitions];
        for (var i = 0; i < partitions; i++)
            ends[i] = await MeasureAsync(new PartitionId(i), cancellationToken).ConfigureAwait(false);
        return ends;
    }

    /// <summary>Finds offsets that form a consistent state with all that is durable at the call. Also returns the moment of that state,
    /// and readers of the journals.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: events were deleted meanwhile,
    /// and their snapshots may come after the cut.</exception>
    public async ValueTask<(DateTimeOffset Moment, JournalReader[] Journals, JournalOffset[] Cut)> CutAsync(
        CancellationToken cancellationToken)
    {
        // A later record may need one that the second measurement misses.
        var first = await MeasureAsync(cancellationToken).ConfigureAwait(false);
        await WaitForReportsAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        var least = await MeasureAsync(cancellationToken).ConfigureAwait(false);
        var moment = time.GetUtcNow();
        await WaitForReportsAsync(s_inFlight, cancellationToken).ConfigureAwait(false);
        var most = await MeasureAsync(cancellationToken).ConfigureAwait(false);
        await WaitForReportsAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        var last = await MeasureAsync(cancellationToken).ConfigureAwait(false);
        var journals = new JournalReader[partitions];
        var (near, cut) = (new IReadOnlyList<CutRecord>[partitions], new JournalOffset[partitions]);
        for (var i = 0; i < partitions; i++)
        {
            if (!last[i].Manifest.HasAllOf(first[i].Manifest))
                throw new DaybookException(ErrorCode.Truncated,
                    $"Events of partition {i} were deleted repeatedly during the backup. Try again later.");
            journals[i] = new JournalReader(ledgers, BookKeys.Manifest(new PartitionId(i)), last[i].Manifest);
            near[i] = await CutRecord.ReadAsync(journals[i], first[i].Next, last[i].Next, cancellationToken)
                .ToListAsync(cancellationToken).ConfigureAwait(false);
            cut[i] = CausalCut.OffsetAt(near[i], least[i].Next, most[i].Next, moment);
        }
        CausalCut.Close(cut, near);
        return (moment, journals, cut);
    }

    /// <summary>The end of a ledger that is no longer written.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="end">The offset after its last record, for a link of a journal:
    /// the process that wrote it may have died before it closed it.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask<LedgerEnd> OfAsync(LedgerId ledger, JournalOffset? end, CancellationToken cancellationToken)
    {
        var reader = await ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        while (!reader.IsClosed)
        {
            var last = reader.LastAddConfirmed;
            if (last >= new EntryId(0)
                && JournalReader.Verified(ledger, await reader.ReadAsync(last, cancellationToken).ConfigureAwait(false)).Frame.Next == end)
                return new LedgerEnd(last.Value + 1, default);
            await reader.WaitAsync(last.Next, cancellationToken).ConfigureAwait(false);
        }
        return new LedgerEnd(reader.LastAddConfirmed.Value + 1, default);
    }

    private async ValueTask WaitForReportsAsync(TimeSpan atLeast, CancellationToken cancellationToken)
    {
        var isLate = !ledgers.ListsLocally && Enumerable.Range(0, partitions).Any(partition => owned(new PartitionId(partition)) is null);
        await scheduler.DelayAsync(isLate ? s_report : atLeast, time, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<JournalEnd> MeasureAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var least = owned(partition) ?? default; // a store may learn what is durable later than its writer
        while (true)
        {
            if (await TryMeasureAsync(ledgers, _manifests[partition.Value], cancellationToken).ConfigureAwait(false) is { } end
                && end.Next >= least)
                return end;
            await scheduler.DelayAsync(s_pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The end of the confirmed records of one journal. Its owner may have written more.</summary>
    public static async ValueTask<JournalOffset> ConfirmedAsync(StoredBook book, PartitionId partition, CancellationToken cancellationToken)
    {
        var record = new ManifestRecord(book.Coordinator, BookKeys.Manifest(partition));
        while (true)
        {
            if (await TryMeasureAsync(book.Ledgers, record, cancellationToken).ConfigureAwait(false) is { } end)
                return end.Next;
        }
    }

    /// <returns>Null when the last ledger left the chain meanwhile, as an empty one does at a takeover.</returns>
    private static async ValueTask<JournalEnd?> TryMeasureAsync(
        ILedgerStore ledgers, ManifestRecord record, CancellationToken cancellationToken)
    {
        var manifest = await record.ReadWholeAsync(cancellationToken).ConfigureAwait(false) ?? new JournalManifest();
        if (manifest.Ledgers is not [.., var last])
            return new JournalEnd(manifest, default);
        try
        {
            var reader = await ledgers.OpenAsync(last.Stored, cancellationToken).ConfigureAwait(false);
            if (reader.LastAddConfirmed is not { Value: >= 0 } confirmed)
                return new JournalEnd(manifest, last.First);
            var entry = await reader.ReadAsync(confirmed, cancellationToken).ConfigureAwait(false);
            var verified = JournalReader.Verified(last.Stored, entry);
            return new JournalEnd(manifest, verified.Frame.Next) { Number = verified.LastNumber };
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            if ((await record.ReadWholeAsync(cancellationToken).ConfigureAwait(false))?.Find(last.Id) is not null)
                throw;
            return null;
        }
    }
}
