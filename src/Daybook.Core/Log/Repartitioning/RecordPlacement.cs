using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// Places the records of a book in the journals of its new partitions: each group of events where its stream is now, with its versions and
/// the command that it came from. What was one transaction stays one, and all of it is there when the new book opens.
/// </summary>
/// <remarks>
/// The partition of the aggregate that a command names first remembers the command, and its record does not name that aggregate. So each
/// new partition that may have it gets a record of the command. Those of an accepted one name the same transaction, which shows that they
/// are one. Only an append of ready-made events names no other stream than that of its events.
/// </remarks>
/// <param name="journals">The new journals, by partition.</param>
/// <param name="maps">The old and the new partitions.</param>
/// <param name="epoch">Higher than all that the old book had, so that its transactions have other ids.</param>
/// <param name="notes">Keeps the copies of a record from multiplying.</param>
internal sealed class RecordPlacement(TargetJournal[] journals, MapChange maps, Epoch epoch, CopyNotes notes)
{
    private readonly GroupRouting _routing = new(journals, maps.After);
    private readonly PlacedCommands _placed = new(maps, notes);
    private readonly OwnStreams _own = new(journals, maps, notes);
    private readonly PartitionMap _map = maps.After;
    private readonly Dictionary<(PartitionId Partition, TransactionId Transaction), Pending> _prepared = [];
    private readonly HashSet<TransactionId> _decided = [];
    private readonly HashSet<PartitionId> _wholeOwnStreams = [];
    private long _number;
    private long _order;

    /// <inheritdoc cref="OwnStreams.CountAsync"/>
    public ValueTask CountAsync(SourceJournal ahead, JournalOffset end, CancellationToken cancellationToken) =>
        _own.CountAsync(ahead, end, cancellationToken);

    /// <summary>Looks up the notes and streams of a journal's entry, and the streams of the transactions that it commits. Call it before
    /// each slice.</summary>
    public async ValueTask ResolveAsync(SourceJournal from, CancellationToken cancellationToken)
    {
        await notes.LoadAsync(() => _placed.KeysIn(from).Concat(_own.KeysIn(from)), cancellationToken).ConfigureAwait(false);
        await _routing.ResolveAsync(() => StreamsIn(from.Entry, from.Partition), cancellationToken).ConfigureAwait(false);
        if (from.IsTruncated)
            await _routing.DateGapsAsync(from.Index, NeedsOf(from.Entry, from.Partition), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Looks up the notes of some kept outcomes. Call it before they are placed.</summary>
    public ValueTask ResolveAsync(SourceJournal from, ReadOnlyMemory<byte>[] kept, CancellationToken cancellationToken) =>
        notes.LoadAsync(() => kept.SelectMany(each => _placed.KeysOf(from, KeptOutcome.Read(each.Span).Command)), cancellationToken);

    /// <summary>Looks up the streams of an entry of timers. Call it before <see cref="PlaceTimers"/>.</summary>
    public ValueTask ResolveAsync(PartitionId from, JournalEntry timers, TimerSearch search, CancellationToken cancellationToken) =>
        _routing.ResolveAsync(() => StreamsIn(timers, from).Concat(search.Streams), cancellationToken);

    /// <summary>Places records of the entry that a journal has come to.</summary>
    public void Place(SourceJournal from, EntrySlice slice)
    {
        _routing.IsTruncated |= from.IsTruncated;
        var features = from.Entry.Features; // a filled entry is never sparse
        var offset = from.Entry.Frame.First;
        for (var record = from.Entry.Records; offset < slice.Next && record.MoveNext(); offset = offset.Plus(1))
        {
            if (offset >= slice.First)
                Place(from, record, features);
        }
    }

    /// <summary>Puts the events of a <see cref="TimerLedger"/> back at their versions, among events that count as expired.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a timer belongs to no stream.</exception>
    public void PlaceTimers(PartitionId from, JournalEntry entry, JournalManifest manifest, TimerSearch search)
    {
        _routing.IsTruncated = true;
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            if (!TimerLedger.Counts(record, manifest))
                continue;
            var transaction = new TransactionId(from, epoch, ++_number);
            if (!TimerSearch.IsNeeded(record))
                Commit(transaction, record, entry.Features);
            else if (search.StreamOf(record) is { } stream)
                CommitTo(stream, transaction, record, entry.Features);
            else
                throw Refused(from, "the read models had a timer that none of its streams has set. Truncate it after that timer has ended");
        }
    }

    /// <summary>Places a command of which only the <see cref="KeptOutcome"/> is left, as a record without events.</summary>
    public void Place(SourceJournal from, ReadOnlySpan<byte> kept)
    {
        if (KeptOutcome.Read(kept) is { IsAccepted: true } record)
            Accept(from, record, KeptOutcome.FeaturesOf(kept), isRemembered: true);
        else
            Remember(from, KeptOutcome.KindOf(kept), KeptOutcome.BodyOf(kept), KeptOutcome.FeaturesOf(kept));
    }

    /// <summary>Notes the decisions of a recovery point, whose records may be truncated.</summary>
    public void Decide(IEnumerable<TransactionId> decided) => _decided.UnionWith(decided);

    /// <summary>Gives streams whose first events were truncated the versions that they had.
    /// Call it when all that was kept by then has been placed.</summary>
    public async ValueTask CompleteAsync(SourceJournal from, NamedHead[] streams, CancellationToken cancellationToken)
    {
        await _routing.ResolveAsync(() => streams.Select(stream => stream.Name), cancellationToken).ConfigureAwait(false);
        foreach (var (name, head) in streams)
        {
            if (!PartitionMap.IsOwnStream(Encoding.UTF8.GetBytes(name)))
                _routing.Fill(Encoding.UTF8.GetBytes(name), head.Version, head.Times.Latest > 0 ? head.Times.Latest : null);
            else if (from.IsUnchecked && !_wholeOwnStreams.Contains(from.Partition))
                throw NotAdopted(from.Partition); // the events that are gone may have ended timers
        }
    }

    /// <summary>Ends the transactions that were in flight: no owner is left that could decide one,
    /// so those without a decision are aborted (invariant T4). The others may follow each other on a stream.</summary>
    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        await _routing.ResolveAsync(() => _prepared.Values.SelectMany(NeedsOf).Select(need => need.Stream), cancellationToken)
            .ConfigureAwait(false);
        foreach (var (_, prepared) in _prepared.Where(each => _decided.Contains(each.Key.Transaction)).OrderBy(each => each.Value.Order))
            Commit(prepared.Body, prepared.Features);
        _prepared.Clear();
    }

    private IEnumerable<string> StreamsIn(JournalEntry entry, PartitionId partition) =>
        NeedsOf(entry, partition).Select(need => need.Stream);

    /// <summary>The streams of an entry's records, each with the version that it must have before the record is placed.</summary>
    private List<(string Stream, long Version)> NeedsOf(JournalEntry entry, PartitionId partition)
    {
        var needs = new List<(string, long)>();
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            AddNeeds(record.Groups, needs);
            if (record.IsSnapshot)
                needs.Add((Encoding.UTF8.GetString(record.Snapshot.Stream), record.Snapshot.Version));
            if (record.Step == TransactionStep.Committed && _prepared.TryGetValue((partition, record.Transaction), out var prepared))
                needs.AddRange(NeedsOf(prepared));
        }
        return needs;
    }

    private static List<(string Stream, long Version)> NeedsOf(Pending prepared) =>
        AddNeeds(new JournalRecord(RecordKind.Prepared, prepared.Body).Groups, []);

    private static List<(string, long)> AddNeeds(EventGroups groups, List<(string, long)> needs)
    {
        while (groups.Left > 0)
        {
            var group = groups.Next();
            needs.Add((Encoding.UTF8.GetString(group.Stream), group.FirstVersion - 1));
        }
        return needs;
    }

    private void Place(SourceJournal from, RecordCursor cursor, EntryFeatures features)
    {
        var record = cursor.Read();
        record.ThrowIfUnknown(from.Entry.Ledger);
        if (from.MayLackTimers && TimerHistory.EventsIn(record, default) is not null)
            throw NotAdopted(from.Partition);
        _routing.IsTruncated |= record.IsRemoved; // later events of its streams may still be there, until the deletion continues
        if (record.IsRemoved && record.Step == TransactionStep.Prepared)
            return;
        if (record.IsAccepted)
            Accept(from, record, features, from.Remembers(record.Command));
        else if (record.HasOutcome && from.Remembers(record.Command))
            Remember(from, cursor.Kind, cursor.Body, features);
        else if (record.IsSnapshot)
            _routing.Keep(cursor, features);
        switch (record.Step)
        {
            case TransactionStep.Prepared:
                _prepared[(from.Partition, record.Transaction)] = new Pending(cursor.Body.ToArray(), features, ++_order);
                break;
            case TransactionStep.Decided:
                _decided.Add(record.Transaction);
                break;
            case TransactionStep.Committed when _prepared.Remove((from.Partition, record.Transaction), out var prepared):
                Commit(prepared.Body, prepared.Features);
                break;
            case TransactionStep.Aborted:
                _prepared.Remove((from.Partition, record.Transaction));
                break;
            case TransactionStep.Ended:
                foreach (var ended in record.Ended)
                    _decided.Remove(ended);
                break;
        }
    }

    /// <summary>Places an accepted command, and its events in one old partition.</summary>
    private void Accept(SourceJournal from, in JournalRecord events, EntryFeatures features, bool isRemembered)
    {
        var transaction = events.Step == TransactionStep.None ? new TransactionId(from.Partition, epoch, ++_number) : events.Transaction;
        var participants = events.Participants.Count == 0 ? [] : events.Participants.ToArray();
        if (OwnRecord.Is(events))
        {
            if (events.Groups.Next().FirstVersion == 1)
                _wholeOwnStreams.Add(from.Partition);
            _own.Place(from, events, features);
            return;
        }
        _routing.Route(events.Groups);
        var isFirstKnown = _routing.Partitions.Count == 1 && CommandFingerprint.IsOf(CommandFingerprint.Append, events.Command.Fingerprint);
        var (holders, others) = (_routing.Partitions, _routing.Partitions);
        if (isRemembered && !isFirstKnown)
            holders = [.. _placed.Claim(from, events.Command).Union(holders)];
        foreach (var participant in participants)
            others = [.. maps.HeirsOf(participant, events.Command).Union(others)];
        foreach (var partition in holders)
        {
            var journal = journals[partition.Value];
            var isWhole = holders.Count == 1 && events.Step == TransactionStep.None; // a decision may have branches in its own journal
            var (at, encoder) = journal.Begin(isWhole ? RecordKind.Events : RecordKind.Decision, features);
            if (!isWhole)
                RecordBodies.BeginDecision(encoder, transaction, Without(partition, others));
            EventsRecord.Write(encoder, events.Command, events.ResultVersion, _routing.CountIn(partition));
            _routing.Write(events.Groups, partition);
            journal.Complete();
            _routing.Advance(partition, at, events.Command);
            journal.Remember(events.Command, at, isIndexed: isRemembered);
            if (!isWhole)
                journal.Forget(transaction);
        }
    }

    private static PartitionId[] Without(PartitionId partition, IReadOnlyList<PartitionId> others) =>
        others.Count == 1 && others[0] == partition ? [] : [.. others.Where(other => other != partition)];

    /// <summary>Places the events of a participant, once they are committed.</summary>
    private void Commit(byte[] body, EntryFeatures features)
    {
        var prepared = new JournalRecord(RecordKind.Prepared, body);
        Commit(prepared.Transaction, prepared, features);
    }

    private void Commit(TransactionId transaction, in JournalRecord prepared, EntryFeatures features)
    {
        _routing.Route(prepared.Groups);
        foreach (var partition in _routing.Partitions)
        {
            var journal = journals[partition.Value];
            var (at, encoder) = journal.Begin(RecordKind.Prepared, features);
            RecordBodies.WritePrepared(encoder, transaction, prepared.Command, _routing.CountIn(partition));
            _routing.Write(prepared.Groups, partition);
            journal.Complete();
            _routing.Advance(partition, journal.Resolve(transaction, at), prepared.Command);
        }
    }

    /// <summary>Places the only group of a record at the same version of another stream.</summary>
    private void CommitTo(StreamId stream, TransactionId transaction, in JournalRecord record, EntryFeatures features)
    {
        var group = record.Groups.Next();
        var head = _routing.Fill(Encoding.UTF8.GetBytes(stream.Value), group.FirstVersion - 1);
        var journal = journals[_map.Of(stream).Value];
        var (at, encoder) = journal.Begin(RecordKind.Prepared, features);
        RecordBodies.WritePrepared(encoder, transaction, record.Command, groups: 1);
        journal.WriteGroup(head, group.Count, group.Events, hasExpired: false);
        journal.Complete();
        head.Advance(group.LastVersion, journal.Resolve(transaction, at), record.Command.Ticks);
    }

    /// <summary>Copies a conflict to the partition of its stream. A rejection names no stream, so every heir gets it.</summary>
    private void Remember(SourceJournal from, RecordKind kind, ReadOnlySpan<byte> body, EntryFeatures features)
    {
        var record = new JournalRecord(kind, body);
        var outcome = record.Outcome(default);
        var holders = outcome is Outcome.Conflict conflict ? [_map.Of(conflict.Stream)] : _placed.Claim(from, record.Command);
        foreach (var partition in holders)
            journals[partition.Value].Remember(record.Command, journals[partition.Value].Copy(kind, body, features), isIndexed: true);
    }

    private static DaybookException NotAdopted(PartitionId partition) => Refused(partition,
        "an earlier release truncated it, so only the read models have its older timers. Open the book once with AddTimers()");

    private static DaybookException Refused(PartitionId partition, string why) => new(ErrorCode.InvalidArgument,
        $"The book was not re-partitioned, because partition {partition} would lose timers: {why}.");

    /// <summary>A prepared record, the format of its entry, and its place in the order of preparation.</summary>
    private readonly record struct Pending(byte[] Body, EntryFeatures Features, long Order);
}
