using System.Runtime.CompilerServices;
using System.Text;
using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>A journal that is read while its owner writes it, entry by entry.</summary>
/// <param name="ledgers">Where its ledgers are.</param>
/// <param name="coordinator">Where its manifest is.</param>
/// <param name="partition">Whose journal it is.</param>
/// <param name="memory">Bounds the reads of its heads.</param>
internal sealed class SourceJournal(ILedgerStore ledgers, ICoordinator coordinator, PartitionId partition, HeadMemory memory)
    : IAsyncDisposable
{
    private const int Attempts = 10;
    private const int KeptAtOnce = 256;

    private readonly string _key = BookKeys.Manifest(partition);
    private readonly ManifestRecord _record = new(coordinator, BookKeys.Manifest(partition));
    private JournalReader? _reader;
    private JournalManifest? _first;
    private JournalCursor? _cursor;
    private JournalOffset _remembered;

    public PartitionId Partition => partition;

    /// <summary>The offset after the last entry that was taken.</summary>
    public JournalOffset Next { get; private set; }

    /// <summary>The entry to be placed.</summary>
    public JournalEntry Entry { get; private set; }

    /// <summary>Its records that were not passed yet.</summary>
    public ArraySegment<SourceRecord> Rest { get; private set; } = ArraySegment<SourceRecord>.Empty;

    /// <summary>The offset after the records that were passed.</summary>
    public JournalOffset Cursor => Next.Plus(-Rest.Count);

    /// <summary>The offset after the records that an earlier re-partitioning has placed.</summary>
    public JournalOffset PlacedEnd { get; set; }

    /// <summary>Whether other partitions may have copies of the entry's records, or before the first entry, of kept outcomes.</summary>
    public bool MayHaveCopies => Entry.Frame.First < PlacedEnd;

    /// <summary>Whether its first records were deleted.</summary>
    public bool IsTruncated => _reader?.Manifest.Start.Value > 0;

    /// <summary>The newest recovery point that is known, if its first records were deleted.</summary>
    public RecoveryPoint? PointIfTruncated => IsTruncated ? _reader!.Manifest.RecoveryPoint : null;

    /// <summary>Whether an earlier release truncated it, and its timers had not been adopted when the copy began.</summary>
    public bool MayLackTimers => _first is { HasAllTimers: false };

    /// <summary>Whether only an earlier release truncated it, so that nobody has checked the deleted records for timers.</summary>
    public bool IsUnchecked => _first is { HasAllTimers: false, Timers: null };

    /// <summary>The epoch of its owner.</summary>
    public Epoch Epoch => _reader?.Manifest.Epoch ?? default;

    /// <summary>Whether its runs of heads show records that were not taken yet.</summary>
    public bool HasLaterHeads => Heads?.End > Cursor;

    /// <summary>Its runs of heads, which may become newer at any time.</summary>
    public OpenHeads Index => field ??= new(ledgers, () => Heads, memory) { Reload = RefreshAsync };

    /// <summary>The runs count once a conversion is complete. Until then, the recovery point has all heads.</summary>
    private HeadIndex? Heads => _reader?.Manifest is { HeadsEnd.Value: > 0 } manifest ? manifest.Heads : null;

    /// <summary>Whether the owner remembers a command of the entry, so that a retry gets the first outcome.</summary>
    public bool Remembers(RecordedCommand command) => Entry.Frame.Next > _remembered || command.CausedAt != 0;

    /// <summary>The <see cref="KeptOutcome"/> of each remembered command that was truncated. Call it before the first entry.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: a run was replaced meanwhile.</exception>
    public ValueTask ReadKeptAsync(Func<ReadOnlyMemory<byte>[], ValueTask> place, CancellationToken cancellationToken) =>
        ReadReplaceableAsync("A run of the command index", async () =>
        {
            foreach (var run in _reader?.Manifest.Commands?.Before(Next).Runs.Where(run => run.HasOutcomes) ?? [])
            {
                var kept = new RunReader(ledgers, run.Layout).ReadAllAsync(cancellationToken).SelectMany(block => KeptIn(block, run));
                await foreach (var some in kept.Chunk(KeptAtOnce).ConfigureAwait(false))
                    await place(some).ConfigureAwait(false);
            }
        });

    /// <summary>A second reader of the same journal, which starts at an offset.</summary>
    public SourceJournal ReadFrom(JournalOffset start) =>
        new(ledgers, coordinator, partition, memory) { _reader = _reader, Next = start, PlacedEnd = PlacedEnd };

    /// <summary>The names of its streams up to an offset, some of them repeatedly. The journal cannot be placed afterwards.</summary>
    public async IAsyncEnumerable<string> ReadNamesAsync(JournalOffset end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken).ConfigureAwait(false);
        var state = Heads is null && PointIfTruncated is { } point ? await ReadStateAsync(point, cancellationToken).ConfigureAwait(false)
            : new PartitionState(1);
        Next = HasLaterHeads ? Heads!.End : Next;
        await foreach (var stream in ListAsync(state, "", cancellationToken).ConfigureAwait(false))
            yield return stream.Name;
        while (await MoveAsync(end, cancellationToken).ConfigureAwait(false))
        {
            foreach (var name in NamesIn(Entry))
                yield return name;
        }
    }

    /// <summary>Reads the manifest again, since the chain may have grown.</summary>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        if (await _record.ReadWholeAsync(cancellationToken).ConfigureAwait(false) is not { Ledgers.Count: > 0 } manifest)
            return;
        if (_reader is null)
        {
            _reader = new JournalReader(ledgers, _key, manifest);
            (_first, Next) = (manifest, manifest.Start);
        }
        _reader.Manifest = manifest;
    }

    /// <summary>Finds out which commands the owner remembers: about the last ones, as many as its window takes, and those
    /// from its oldest run on that has not expired.</summary>
    public async ValueTask RememberAsync(int window, CancellationToken cancellationToken)
    {
        if (_reader is null)
            return;
        var (count, index) = (0, _reader.Manifest.Commands);
        window = index is null || index.Start > _reader.Manifest.Start ? CommandIndex.MostInMemory : window; // the runs may lack some
        for (var i = _reader.Manifest.Ledgers.Count - 1; i >= 0 && count < window; i--)
        {
            _remembered = _reader.Manifest.Ledgers[i].First;
            var end = i + 1 < _reader.Manifest.Ledgers.Count ? _reader.Manifest.Ledgers[i + 1].First : new JournalOffset(long.MaxValue);
            await foreach (var entry in _reader.ReadAsync(_remembered, end, cancellationToken).ConfigureAwait(false))
                count += CommandsIn(entry);
        }
        if (index is not null && (index.Runs.FirstOrDefault(run => !run.IsExpired)?.From ?? index.End) is var first && first < _remembered)
            _remembered = first;
    }

    /// <summary>What a recovery point shows. The truncated records are known from nowhere else.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the owner has replaced it.</exception>
    public async ValueTask<PartitionState> ReadStateAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        var state = new PartitionState(1);
        await ReadReplaceableAsync("The recovery point", async () =>
            await new RecoveryPointRestore(state) { SkipsStreams = Heads is not null }
                .ReadAsync(_reader!, point.Ledger, cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
        return state;
    }

    /// <summary>The streams of such a state and of the runs, which may have become newer meanwhile.</summary>
    public IAsyncEnumerable<NamedHead> ListAsync(PartitionState point, string prefix, CancellationToken cancellationToken) =>
        new OpenHeads(ledgers, () => Heads, memory) { Reload = RefreshAsync }.ListAsync(point.Streams, prefix, cancellationToken);

    /// <summary>Hands over the entries of the <see cref="TimerLedger"/>, with the manifest that names it.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: a later truncation has replaced the ledger.</exception>
    public ValueTask ReadTimersAsync(Func<JournalEntry, JournalManifest, ValueTask> place, CancellationToken cancellationToken) =>
        ReadReplaceableAsync("The ledger of pending timers", async () =>
        {
            if (_reader is null || _first is null)
                return;
            await foreach (var entry in TimerLedger.ReadAsync(_reader, _first, cancellationToken).ConfigureAwait(false))
                await place(entry, _first).ConfigureAwait(false);
        });

    /// <summary>Goes to the next entry, if there is one before an offset.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: it was deleted before.</exception>
    public async ValueTask<bool> MoveAsync(JournalOffset end, CancellationToken cancellationToken)
    {
        if (await ReadAsync(end, cancellationToken).ConfigureAwait(false) is not { } entry)
            return false;
        (Entry, Next, Rest) = (entry, entry.Frame.Next, SourceRecord.AllOf(entry));
        return true;
    }

    /// <summary>The record at the cursor; null if there is none before an offset.</summary>
    public async ValueTask<SourceRecord?> PeekAsync(JournalOffset end, CancellationToken cancellationToken) =>
        Rest.Count > 0 || await MoveAsync(end, cancellationToken).ConfigureAwait(false) ? Rest[0] : null;

    /// <summary>Moves the cursor past one record of the entry.</summary>
    public void Pass() => Rest = Rest[1..];

    /// <inheritdoc cref="JournalSeal.ApplyAsync"/>
    public ValueTask SealAsync(BookSuccession succession, CancellationToken cancellationToken) =>
        JournalSeal.ApplyAsync(ledgers, coordinator, partition, succession, cancellationToken);

    public ValueTask DisposeAsync() => _cursor?.DisposeAsync() ?? default;

    /// <summary>
    /// Reads what is confirmed before an offset. A reader of an open ledger may lag behind other readers. A ledger whose events
    /// have expired is replaced by another with the same entries; the manifest shows which.
    /// </summary>
    private async ValueTask<JournalEntry?> ReadAsync(JournalOffset end, CancellationToken cancellationToken)
    {
        for (var attempt = 1; _reader is not null && Next < end; attempt++)
        {
            try
            {
                _cursor ??= new JournalCursor(_reader, Next);
                do
                {
                    if (await _cursor.ReadAsync(end, cancellationToken).ConfigureAwait(false) is { } entry)
                        return entry;
                }
                while (await _cursor.WaitAsync(cancellationToken).ConfigureAwait(false));
                if (attempt == Attempts)
                    throw new DaybookException(ErrorCode.Corrupted,
                        $"The journal '{_key}' ends at offset {Next} instead of {end}. Run 'daybook doctor'.");
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger && attempt < Attempts)
            {
                await DisposeAsync().ConfigureAwait(false);
                _cursor = null;
                await RefreshAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        return null;
    }

    /// <summary>Reads a ledger beside the chain, which the owner may replace and delete at any time.</summary>
    private async ValueTask ReadReplaceableAsync(string what, Func<ValueTask> read)
    {
        try
        {
            await read().ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            throw new DaybookException(ErrorCode.Truncated, $"{what} of the journal '{_key}' is gone: {e.Message}", e);
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> KeptIn(RunBlock block, CommandRun run)
    {
        while (block.TryRead(out var item))
        {
            if (run.Includes(item.Offset) && KeptOutcome.KindOf(item.Value.Span) != RecordKind.Claim) // claims name the old partitions
                yield return item.Value;
        }
    }

    private static List<string> NamesIn(JournalEntry entry)
    {
        var names = new List<string>();
        for (var record = entry.Records; record.MoveNext();)
        {
            for (var groups = record.Read().Groups; groups.Left > 0;)
                names.Add(Encoding.UTF8.GetString(groups.Next().Stream));
        }
        return names;
    }

    private static int CommandsIn(JournalEntry entry)
    {
        var count = 0;
        for (var record = entry.Records; record.MoveNext();)
            count += record.Read().HasOutcome ? 1 : 0;
        return count;
    }
}
