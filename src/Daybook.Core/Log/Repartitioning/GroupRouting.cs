using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Finds the new partitions of the event groups of a record, and prepares their streams there.</summary>
/// <param name="journals">The new journals, by partition.</param>
/// <param name="map">The new partitions.</param>
internal sealed class GroupRouting(TargetJournal[] journals, PartitionMap map)
{
    private const int MostMissing = 50_000;

    private readonly TruncatedTimes _truncated = new();
    private long _number;

    /// <summary>Whether first events of streams may be missing. Otherwise a stream that lacks some is damaged.</summary>
    public bool IsTruncated { get; set; }

    /// <summary>Looks up streams in their new partitions. Call it before their records are placed.</summary>
    public async ValueTask ResolveAsync(Func<IEnumerable<string>> streams, CancellationToken cancellationToken)
    {
        _truncated.Clear();
        if (!Array.Exists(journals, static journal => journal.State.Streams is { IsPartial: true } or { Changes.IsDue: true }))
            return;
        var names = streams().Select(name => new StreamId(name)).ToList();
        if (names.Exists(EngineEvents.IsPartitionStream)) // its record may go to the own stream of any partition
            names.AddRange(map.All.Select(map.OwnStreamOf));
        foreach (var placed in names.GroupBy(name => map.Of(name), name => name.Value))
            await journals[placed.Key.Value].ResolveAsync(placed, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Looks up the times of the events that streams lack. Call it after <see cref="ResolveAsync"/>.</summary>
    /// <param name="index">The stream index of their old partition.</param>
    /// <param name="needs">The versions that the next records need their streams to have, in the order of the records.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public ValueTask DateGapsAsync(
        OpenHeads index, IEnumerable<(string Stream, long Version)> needs, CancellationToken cancellationToken) =>
        _truncated.LoadAsync(index, needs.DistinctBy(need => need.Stream).Where(IsGap), cancellationToken);

    /// <summary>Finds out where the groups of a record go. The parts of a command get ranks, which keep its events in order.</summary>
    /// <param name="groups">The groups.</param>
    /// <param name="firstRank">The rank of the first event, unless the record has ranks; null if it has the whole command.</param>
    /// <param name="branch">See <see cref="RoutedGroup.Branch"/>.</param>
    public List<RoutedGroup> Route(EventGroups groups, int? firstRank, HeldBranch? branch = null)
    {
        var events = 0;
        var routed = new List<RoutedGroup>();
        while (groups.Left > 0)
        {
            var group = groups.Next();
            var head = Fill(group.Stream, group.FirstVersion - 1, mayLack: IsClaim(group));
            if (head.Version != group.FirstVersion - 1)
                throw new DaybookException(ErrorCode.Corrupted,
                    $"A record has events of stream '{head.Name}' from version {group.FirstVersion}, but the preceding events end at " +
                    $"{head.Version}. Run 'daybook doctor'.");
            routed.Add(new(map.Of(group.Stream), head, group.Count, group.HasExpired) { Branch = branch, Index = routed.Count });
            events += group.Count;
        }
        var ranks = groups.RanksOf(events);
        if (firstRank is not null || routed.Exists(each => each.Partition != routed[0].Partition))
            ranks ??= [.. Enumerable.Range(firstRank ?? 0, events)];
        var first = 0;
        foreach (var each in routed)
        {
            each.Ranks = ranks?[first..(first + each.Count)];
            first += each.Count;
        }
        return routed;
    }

    /// <summary>Copies a snapshot to its stream's partition.</summary>
    public void Keep(SourceRecord record, EntryFeatures features)
    {
        var snapshot = record.Read().Snapshot;
        var head = Fill(snapshot.Stream, snapshot.Version);
        var at = journals[map.Of(snapshot.Stream).Value].Copy(record.Kind, record.Body.Span, features);
        head.NoteSnapshot(snapshot.Version, at);
    }

    /// <summary>Pads a truncated stream up to a version, with events that count as expired.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="version">The version.</param>
    /// <param name="latest">A time that none of them is dated after, if the caller knows one.</param>
    /// <param name="mayLack">Whether this stream may lack events although nothing is truncated.</param>
    public StreamHead Fill(ReadOnlySpan<byte> stream, long version, long? latest = null, bool mayLack = false)
    {
        var journal = journals[map.Of(stream).Value];
        var head = journal.State.Streams.GetOrAdd(stream);
        while ((IsTruncated || mayLack) && head.Version < version)
        {
            var count = (int)Math.Min(version - head.Version, MostMissing);
            var transaction = new TransactionId(journal.Partition, default, ++_number);
            var (at, encoder) = journal.Begin(RecordKind.Prepared, EntryFeatures.None);
            RecordBodies.WritePrepared(encoder, transaction, Placeholder.HeaderOf(latest ?? _truncated.UpTo(head.Name, version)),
                groups: 1);
            journal.WriteGroup(head, count, new byte[count * StoredEvent.LeastBytes], hasExpired: true);
            journal.Complete();
            head.Advance(head.Version + count, journal.Resolve(transaction, at));
        }
        return head;
    }

    /// <summary>An unfinished removal may have erased the earlier events of a claim. It erases the others in the new book.</summary>
    private static bool IsClaim(in EventGroup group)
    {
        var events = new RecordDecoder(group.Events);
        return group is { FirstVersion: > 1, HasExpired: false } && AggregateEditor.IsClaim(StoredEvent.Read(ref events));
    }

    private bool IsGap((string Stream, long Version) need) =>
        need.Version > (journals[map.Of(new StreamId(need.Stream)).Value].State.Streams.Find(need.Stream)?.Version ?? 0);
}
