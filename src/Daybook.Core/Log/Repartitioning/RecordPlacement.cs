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
/// <param name="held">Keeps the prepared records.</param>
internal sealed class RecordPlacement(TargetJournal[] journals, MapChange maps, Epoch epoch, CopyNotes notes, HeldBranches held)
{
    private readonly GroupRouting _routing = new(journals, maps.After);
    private readonly PlacedCommands _placed = new(maps, notes);
    private readonly OwnStreams _own = new(journals, maps, notes);
    private readonly PartitionMap _map = maps.After;
    private readonly HashSet<TransactionId> _decided = [];
    private readonly HashSet<PartitionId> _wholeOwnStreams = [];
    private long _number;

    public CopyNumbers Numbers { get; } = new(journals);

    /// <inheritdoc cref="OwnStreams.CountAsync"/>
    public ValueTask CountAsync(SourceJournal ahead, JournalOffset end, CancellationToken cancellationToken) =>
        _own.CountAsync(ahead, end, cancellationToken);

    /// <summary>Places the record at a journal's cursor, and the branches that it commits.</summary>
    public async ValueTask PlaceAsync(SourceJournal from, CancellationToken cancellationToken)
    {
        var (record, wanted) = (from.Rest[0], from.Rest.Offset == 0 ? from.Rest : from.Rest[..1]); // one lookup serves most of an entry
        var branches = held.CommittedBy(from, record.Read());
        _routing.IsTruncated |= from.IsTruncated;
        foreach (var earlier in branches.SelectMany(held.Before))
            await CommitAloneAsync(earlier, cancellationToken).ConfigureAwait(false);
        await notes.LoadAsync(() => _placed.KeysIn(from, wanted).Concat(_own.KeysIn(from, wanted)), cancellationToken)
            .ConfigureAwait(false);
        await ResolveAsync(wanted, branches, cancellationToken).ConfigureAwait(false);
        if (from.IsTruncated)
            await _routing.DateGapsAsync(from.Index, NeedsOf(record.Read()), cancellationToken).ConfigureAwait(false);
        Numbers.Begin(from);
        Place(from, record, branches);
    }

    /// <summary>Looks up the notes of some kept outcomes. Call it before they are placed.</summary>
    public ValueTask ResolveAsync(SourceJournal from, ReadOnlyMemory<byte>[] kept, CancellationToken cancellationToken) =>
        notes.LoadAsync(() => kept.SelectMany(each => _placed.KeysOf(from, KeptOutcome.Read(each.Span).Command)), cancellationToken);

    /// <summary>Looks up the streams of an entry of timers. Call it before <see cref="PlaceTimers"/>.</summary>
    public ValueTask ResolveAsync(JournalEntry timers, TimerSearch search, CancellationToken cancellationToken) =>
        _routing.ResolveAsync(() => StreamsIn(SourceRecord.AllOf(timers)).Concat(search.Streams), cancellationToken);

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
            Numbers.Next();
            if (!TimerSearch.IsNeeded(record))
                CommitAll(transaction, record, entry.Features);
            else if (search.StreamOf(record) is { } stream)
                CommitTo(stream, transaction, record, entry.Features);
            else
                throw Refused(from, "the read models had a timer that none of its streams has set. Truncate it after that timer has ended");
        }
    }

    /// <summary>Places a command of which only the <see cref="KeptOutcome"/> is left, as a record without events.</summary>
    public void Place(SourceJournal from, ReadOnlySpan<byte> kept)
    {
        Numbers.Next();
        if (KeptOutcome.Read(kept) is { IsAccepted: true } record)
            Accept(from, record, KeptOutcome.FeaturesOf(kept), isRemembered: true, [], firstRank: null);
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
        foreach (var branch in held.Unplaced.Where(each => _decided.Contains(each.Read().Transaction)).ToList())
            await CommitAloneAsync(branch, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Places a branch apart from its decision.</summary>
    private async ValueTask CommitAloneAsync(HeldBranch branch, CancellationToken cancellationToken)
    {
        await ResolveAsync(ArraySegment<SourceRecord>.Empty, [branch], cancellationToken).ConfigureAwait(false);
        Numbers.Next();
        PartsOf([], [branch], firstRank: null).ForEach(Commit);
    }

    private async ValueTask ResolveAsync(
        ArraySegment<SourceRecord> records, IReadOnlyList<HeldBranch> branches, CancellationToken cancellationToken)
    {
        await _routing.ResolveAsync(
            () => StreamsIn(records).Concat(branches.SelectMany(branch => NeedsOf(branch.Read()), (_, need) => need.Stream)),
            cancellationToken).ConfigureAwait(false);
        foreach (var branch in branches.Where(branch => branch.From.IsTruncated))
            await _routing.DateGapsAsync(branch.From.Index, NeedsOf(branch.Read()), cancellationToken).ConfigureAwait(false);
    }

    private static IEnumerable<string> StreamsIn(IEnumerable<SourceRecord> records) =>
        records.SelectMany(record => NeedsOf(record.Read()), (_, need) => need.Stream);

    /// <summary>The streams of a record, each with the version that it must have before the record is placed.</summary>
    private static List<(string Stream, long Version)> NeedsOf(in JournalRecord record)
    {
        if (record.IsSnapshot)
            return [(Encoding.UTF8.GetString(record.Snapshot.Stream), record.Snapshot.Version)];
        var needs = new List<(string, long)>();
        for (var groups = record.Groups; groups.Left > 0;)
        {
            var group = groups.Next();
            needs.Add((Encoding.UTF8.GetString(group.Stream), group.FirstVersion - 1));
        }
        return needs;
    }

    private void Place(SourceJournal from, SourceRecord source, IReadOnlyList<HeldBranch> branches)
    {
        var record = source.Read();
        record.ThrowIfUnknown(from.Entry.Ledger);
        if (from.MayLackTimers && TimerHistory.EventsIn(record, default) is not null)
            throw NotAdopted(from.Partition);
        _routing.IsTruncated |= record.IsRemoved; // later events of its streams may still be there, until the deletion continues
        if (record.IsRemoved && record.Step == TransactionStep.Prepared)
            return;
        var (features, rank) = (from.Entry.Features, FirstRankOf(from, source, branches.Count));
        if (record.IsAccepted)
            Accept(from, record, features, from.Remembers(record.Command), branches, rank);
        else if (record.HasOutcome && from.Remembers(record.Command))
            Remember(from, source.Kind, source.Body.Span, features);
        else if (record.IsSnapshot)
            _routing.Keep(source, features);
        if (!record.IsAccepted && branches.Count > 0)
            PartsOf([], branches, rank).ForEach(Commit);
        TakeStep(from, source, record);
    }

    /// <summary>A repartitioning below level 0.5.0 has left parts without ranks. Readers get its decisions from the last partition to the
    /// first, and then its prepared records.</summary>
    private static int? FirstRankOf(SourceJournal from, SourceRecord source, int branches)
    {
        const int Middle = 1 << 29, PerPartition = 1 << 16;
        return (source.Read().Step, IsUnranked: from.MayHaveCopies && !source.Number.IsStored) switch
        {
            (TransactionStep.Decided, IsUnranked: true) => Middle - ((from.Partition.Value + 1) * PerPartition),
            (TransactionStep.Committed, IsUnranked: true) => Middle + (from.Partition.Value * PerPartition),
            (TransactionStep.Decided, _) when branches > 0 => 0,
            _ => null,
        };
    }

    private void TakeStep(SourceJournal from, SourceRecord source, in JournalRecord record)
    {
        switch (record.Step)
        {
            case TransactionStep.Prepared:
                held.Add(from, source);
                break;
            case TransactionStep.Decided:
                _decided.Add(record.Transaction);
                break;
            case TransactionStep.Committed or TransactionStep.Aborted:
                held.Resolve(from, record.Transaction);
                break;
            case TransactionStep.Ended:
                foreach (var ended in record.Ended)
                    _decided.Remove(ended);
                break;
        }
    }

    /// <summary>Places an accepted command, with the branches that it commits.</summary>
    private void Accept(SourceJournal from, in JournalRecord events, EntryFeatures features, bool isRemembered,
        IReadOnlyList<HeldBranch> branches, int? firstRank)
    {
        var transaction = events.Step == TransactionStep.None ? new TransactionId(from.Partition, epoch, ++_number) : events.Transaction;
        var participants = events.Participants.Count == 0 ? [] : events.Participants.ToArray();
        if (OwnRecord.Is(events))
        {
            if (events.Groups.Next().FirstVersion == 1)
                _wholeOwnStreams.Add(from.Partition);
            _own.Place(from, events, features);
            PartsOf([], branches, firstRank).ForEach(Commit);
            return;
        }
        var groups = _routing.Route(events.Groups, firstRank);
        PartitionId[] withEvents = [.. groups.Select(each => each.Partition).Distinct()];
        var isFirstKnown = withEvents.Length == 1 && CommandFingerprint.IsOf(CommandFingerprint.Append, events.Command.Fingerprint);
        var holders = withEvents;
        var others = withEvents;
        if (isRemembered && !isFirstKnown)
            holders = [.. _placed.Claim(from, events.Command).Union(holders)];
        foreach (var participant in participants)
            others = [.. maps.HeirsOf(participant, events.Command).Union(others)];
        var isWhole = holders.Length == 1 && events.Step == TransactionStep.None; // a decision may have branches in its own journal
        var withoutEvents = holders.Except(withEvents).Select(partition => new CommandPart(partition, null));
        foreach (var part in withoutEvents.Concat(PartsOf(groups, branches, firstRank)))
        {
            if (part.Branch is not null)
            {
                Commit(part);
                continue;
            }
            var journal = journals[part.Partition.Value];
            Numbers.NextIn(journal);
            var (at, encoder) = journal.Begin(isWhole ? RecordKind.Events : RecordKind.Decision, features);
            if (!isWhole)
                RecordBodies.BeginDecision(encoder, transaction, Without(part.Partition, others));
            EventsRecord.Write(encoder, events.Command, events.ResultVersion, part.Groups);
            part.Write(journal, encoder, events.Groups);
            journal.Complete();
            part.Advance(at, events.Command);
            journal.Remember(events.Command, at, isIndexed: isRemembered);
            if (!isWhole)
                journal.Forget(transaction);
        }
    }

    private static PartitionId[] Without(PartitionId partition, PartitionId[] others) =>
        others.Length == 1 && others[0] == partition ? [] : [.. others.Where(other => other != partition)];

    /// <summary>Adds the groups of committed branches to those of their decision, and divides all of them.</summary>
    private List<CommandPart> PartsOf(List<RoutedGroup> groups, IReadOnlyList<HeldBranch> branches, int? firstRank)
    {
        foreach (var branch in branches)
        {
            branch.Places = [];
            groups.AddRange(_routing.Route(branch.Read().Groups, firstRank + groups.Sum(each => each.Count), branch));
        }
        return CommandPart.Of(groups);
    }

    private void CommitAll(TransactionId transaction, in JournalRecord record, EntryFeatures features)
    {
        foreach (var part in CommandPart.Of(_routing.Route(record.Groups, firstRank: null)))
            Commit(part, transaction, record, features);
    }

    /// <summary>Places events of a participant, once they are committed.</summary>
    private void Commit(CommandPart part)
    {
        var prepared = part.Branch!.Read();
        part.Branch.Places!.Add(new Position(part.Partition, journals[part.Partition.Value].Next));
        Commit(part, prepared.Transaction, prepared, part.Branch.Features);
    }

    private void Commit(CommandPart part, TransactionId transaction, in JournalRecord prepared, EntryFeatures features)
    {
        var journal = journals[part.Partition.Value];
        Numbers.NextIn(journal);
        var (at, encoder) = journal.Begin(RecordKind.Prepared, features);
        RecordBodies.WritePrepared(encoder, transaction, prepared.Command, part.Groups);
        part.Write(journal, encoder, prepared.Groups);
        journal.Complete();
        part.Advance(journal.Resolve(transaction, at), prepared.Command);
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
}
