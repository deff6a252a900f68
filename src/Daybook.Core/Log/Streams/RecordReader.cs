using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Follows locations into the journal. Keeps the entries it read last, since the records of one stream often share them, and reads several
/// together when it goes back in small steps. Going forwards, it keeps the entries of prepared transactions, whose commits soon point back
/// to them. One reader serves one operation.
/// </summary>
internal sealed class RecordReader(JournalReader journal)
{
    private const int Kept = 8;
    private const int RunBytes = 64 * 1024;
    private const int MostInRun = 64;
    private readonly Queue<JournalEntry> _recent = new(Kept);
    private EntryCache? _prepared;
    private List<JournalEntry> _run = [];
    private uint _lastEntry;
    private (LedgerId Ledger, uint Entry, List<int> Places) _places = (default, 0, []);

    /// <summary>How many single entries and ranges were requested.</summary>
    public int Reads { get; private set; }

    /// <summary>The size of the entries that it keeps.</summary>
    public long Bytes => (_prepared?.Bytes ?? 0) + (Reads == 0 ? 0 : _recent.Concat(_run).Sum(static entry => (long)entry.Data.Length));

    /// <summary>How many records before the next one may be needed. A run is no longer than that suggests, because the entries before
    /// small ones may be large.</summary>
    public long MostBefore { get; set; } = MostInRun;

    /// <summary>The events of a stream that a record holds or resolves.</summary>
    public async ValueTask<StreamSlice> ReadSliceAsync(Location at, string stream, CancellationToken cancellationToken)
    {
        var entry = await EntryAsync(at, cancellationToken).ConfigureAwait(false);
        var slices = await SlicesAsync(entry, at, OffsetOf(entry, at), cancellationToken).ConfigureAwait(false);
        return slices.FirstOrDefault(slice => slice.Stream.Value == stream)?.DetachedFrom(entry)
            ?? throw new DaybookException(ErrorCode.Corrupted,
                $"The record at {at} unexpectedly contains no event of stream '{stream}'.");
    }

    /// <summary>All events that a record makes visible, by stream; none for records that hold no events.</summary>
    public ValueTask<StreamSlice[]> SlicesAsync(JournalEntry entry, Location at, JournalOffset offset, CancellationToken cancellationToken)
    {
        var cursor = entry.RecordAt(at.Byte);
        var record = cursor.Read();
        if (record.Step == TransactionStep.Prepared)
            (_prepared ??= new()).Add(entry);
        return record.Step == TransactionStep.Committed
            ? PreparedSlicesAsync(record.PreparedAt, record.Previous(), offset, entry, cancellationToken)
            : new(record.IsAccepted ? Slices(entry.Data[cursor.BodyStart..], record, [], offset, number: entry.NumberAt(offset)) : []);
    }

    /// <summary>A snapshot's bytes, and the shape of the state that was written.</summary>
    public async ValueTask<StoredSnapshot> ReadSnapshotAsync(Location at, CancellationToken cancellationToken)
    {
        var entry = await EntryAsync(at, cancellationToken).ConfigureAwait(false);
        var snapshot = entry.RecordAt(at.Byte).Read().Snapshot;
        return new StoredSnapshot(snapshot.Fingerprint, snapshot.State.ToArray());
    }

    /// <summary>The outcome of a command, and the header of its record.</summary>
    public async ValueTask<(Outcome Outcome, CommandHeader Header)> ReadCommandAsync(PartitionId partition, Location at,
        CancellationToken cancellationToken)
    {
        var entry = await EntryAsync(at, cancellationToken).ConfigureAwait(false);
        var record = entry.RecordAt(at.Byte).Read();
        return (record.Outcome(new Position(partition, OffsetOf(entry, at))), CommandHeader.Of(record.Command));
    }

    /// <summary>When a command or a claim of the window was recorded.</summary>
    public async ValueTask<DateTimeOffset> ReadStampAsync(Location at, CancellationToken cancellationToken)
    {
        var record = (await EntryAsync(at, cancellationToken).ConfigureAwait(false)).RecordAt(at.Byte).Read();
        return record.IsClaim ? record.Claim.Header.Stamp : record.Command.Stamp;
    }

    /// <summary>The claimants in a record of the window; none if it is not a claim.</summary>
    public async ValueTask<Claimant[]> ReadClaimantsAsync(Location at, CancellationToken cancellationToken)
    {
        var record = (await EntryAsync(at, cancellationToken).ConfigureAwait(false)).RecordAt(at.Byte).Read();
        return record.IsClaim ? record.Claim.Claimants() : [];
    }

    /// <summary>The offset of a record.</summary>
    public async ValueTask<JournalOffset> OffsetOfAsync(Location at, CancellationToken cancellationToken) =>
        OffsetOf(await EntryAsync(at, cancellationToken).ConfigureAwait(false), at);

    /// <summary>The entry that has a record.</summary>
    public async ValueTask<JournalEntry> EntryAsync(Location at, CancellationToken cancellationToken)
    {
        var step = (long)_lastEntry - at.Entry;
        _lastEntry = at.Entry;
        if (_run is [var oldest, ..] && oldest.Ledger == at.Ledger && at.Entry >= oldest.Entry && at.Entry - oldest.Entry < _run.Count)
            return _run[(int)(at.Entry - oldest.Entry)];
        foreach (var recent in _recent)
        {
            if (recent.Ledger == at.Ledger && recent.Entry == at.Entry)
                return recent;
        }
        if (_prepared?.Find(at.Ledger, at.Entry, at.Entry) is [var prepared])
            return prepared;
        Reads++;
        var read = await journal.ReadAsync(at.Ledger, FirstOfRun(at, step), at.Entry, cancellationToken).ConfigureAwait(false);
        if (_run is [.., var last])
        {
            if (_recent.Count == Kept)
                _recent.Dequeue();
            _recent.Enqueue(last);
        }
        _run = read;
        return read[^1];
    }

    /// <summary>A chain that goes back in small steps goes on like that, most likely.</summary>
    private uint FirstOfRun(Location at, long step)
    {
        if (_run is not [var oldest, ..] || oldest.Ledger != at.Ledger || at.Entry >= oldest.Entry)
            return at.Entry;
        var length = (uint)Math.Clamp(RunBytes / oldest.Data.Length, 1, MostInRun);
        var before = (uint)Math.Min(length - 1, Math.Max(step, 1) * Math.Min(MostBefore, MostInRun));
        return oldest.Entry - at.Entry <= length / 4 ? at.Entry - Math.Min(at.Entry, before) : at.Entry;
    }

    /// <summary>The places of the records are kept for one entry: there may be thousands in it,
    /// and a stream may have many of them.</summary>
    private JournalOffset OffsetOf(JournalEntry entry, Location at)
    {
        if (_places.Places.Count == 0 || _places.Ledger != at.Ledger || _places.Entry != at.Entry) // BookKeeper's first ledger is 0
            _places = (at.Ledger, at.Entry, entry.Places());
        var ordinal = _places.Places.BinarySearch(at.Byte);
        return ordinal >= 0
            ? entry.Frame.First.Plus(ordinal)
            : throw new DaybookException(ErrorCode.Corrupted, $"No journal record at {at}.");
    }

    private async ValueTask<StreamSlice[]> PreparedSlicesAsync(Location at, Location[] previous, JournalOffset offset,
        JournalEntry commit, CancellationToken cancellationToken) =>
        PreparedSlices(await EntryAsync(at, cancellationToken).ConfigureAwait(false), at, previous, offset, at.Ledger != commit.Ledger,
            commit.NumberAt(offset));

    /// <summary>The events of a prepared record, by stream, with the links and the offset of the record that commits them.</summary>
    public static StreamSlice[] PreparedSlices(
        JournalEntry entry, Location at, Location[] previous, JournalOffset offset, bool isLate = false, SequenceNumber number = default)
    {
        var cursor = entry.RecordAt(at.Byte);
        var record = cursor.Read();
        if (record.Step != TransactionStep.Prepared)
            throw new DaybookException(ErrorCode.Corrupted,
                $"A transaction points to byte {at.Byte} of entry {entry.Entry}, where nothing was prepared.");
        if (record.IsRemoved)
            return [];
        return previous.Length == 0 || previous.Length >= record.Groups.Left
            ? Slices(entry.Data[cursor.BodyStart..], record, previous, offset, isLate ? at.Ledger : null, number, at)
            : throw new DaybookException(ErrorCode.Corrupted,
                $"The commit of transaction {record.Transaction} links {previous.Length} streams, but {record.Groups.Left} were prepared.");
    }

    /// <summary>The events that a record stores, by stream.</summary>
    public static StreamSlice[] Slices(
        ReadOnlyMemory<byte> body, in JournalRecord record, Location[] previous, JournalOffset offset, LedgerId? preparedIn = null,
        SequenceNumber number = default, Location? preparedAt = null)
    {
        var groups = record.Groups;
        var metadata = record.Command.Metadata(isBranch: record.Step != TransactionStep.None, new(record.Transaction, preparedIn)
        {
            Sequence = number.IsStored ? number : SequenceNumber.OfTime(record.Command.Stamp),
        });
        var (slices, count) = (new StreamSlice[groups.Left], 0);
        for (var i = 0; i < slices.Length; i++)
        {
            var group = groups.Next();
            var events = group.HasExpired ? default : body.Slice(group.EventsStart, group.Events.Length);
            slices[i] = new StreamSlice(RecordDecoder.StreamOf(group.Stream), group.FirstVersion, group.Count,
                group.PreviousBy(previous, i, slices.Length), offset, metadata, events) { FirstIndex = count, PreparedAt = preparedAt };
            count += group.Count;
        }
        var ranks = groups.RanksOf(count);
        for (var i = 0; ranks is not null && i < slices.Length; i++)
            slices[i] = slices[i] with { Ranks = ranks };
        return slices;
    }
}

/// <summary>A snapshot as it is stored.</summary>
/// <param name="Fingerprint">The shape of the state that was written, and the fold that made it.</param>
/// <param name="State">The state's stored form.</param>
internal readonly record struct StoredSnapshot(long Fingerprint, ReadOnlyMemory<byte> State)
{
    /// <summary>With no bytes, it says that <c>ShouldDelete</c> had ended the state. It is written from level 0.6.0 on.</summary>
    public const long DeletionFingerprint = -1;

    public bool IsDeletion => Fingerprint == DeletionFingerprint && State.IsEmpty;
}
