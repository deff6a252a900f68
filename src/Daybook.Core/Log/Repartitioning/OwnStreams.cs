using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Places the records of the partitions' own streams, once in each heir. They name no aggregate, and only the application's serializer can
/// read them. A record about the timers of other partitions has no effect.
/// </summary>
/// <remarks>Each copy of a record follows the events that it is about in its old partition, so only the last copy to reach an heir follows
/// all of them. The copies are therefore counted ahead, and all but the last are dropped.</remarks>
/// <param name="journals">The new journals, by partition.</param>
/// <param name="maps">The old and the new partitions.</param>
/// <param name="notes">Has the number of copies that are still to come, for each record and share of heirs.</param>
internal sealed class OwnStreams(TargetJournal[] journals, MapChange maps, CopyNotes notes)
{
    /// <summary>Those of some records that other partitions may have too. They must be counted before they are placed.</summary>
    public static IReadOnlyList<OwnRecord> SharedIn(SourceJournal from, ArraySegment<SourceRecord> records)
    {
        List<OwnRecord>? shared = null;
        foreach (var each in records)
        {
            var record = each.Read();
            if (OwnRecord.Is(record) && OwnRecord.Of(record) is var own && IsShared(from, own))
                (shared ??= []).Add(own);
        }
        return shared ?? [];
    }

    /// <summary>The notes that some records of a journal need.</summary>
    public IEnumerable<string> KeysIn(SourceJournal from, ArraySegment<SourceRecord> records) => SharedIn(from, records)
        .SelectMany(own => maps.SharesOf(from.Partition).Select(share => share.KeyOf(own.Name)).Append(own.HomeKey));

    /// <summary>Reads a journal up to an offset, and counts its shared records.</summary>
    public async ValueTask CountAsync(SourceJournal ahead, JournalOffset end, CancellationToken cancellationToken)
    {
        while (await ahead.MoveAsync(end, cancellationToken).ConfigureAwait(false))
        {
            await notes.LoadAsync(() => KeysIn(ahead, ahead.Rest), cancellationToken).ConfigureAwait(false);
            foreach (var own in SharedIn(ahead, ahead.Rest))
            {
                foreach (var share in maps.SharesOf(ahead.Partition))
                    notes[share.KeyOf(own.Name)]++;
                if (own is { IsNotice: false, IsCopy: false } && notes[own.HomeKey] == 0)
                    notes[own.HomeKey] = maps.HeirsOf(ahead.Partition)[0].Value + 1;
            }
        }
    }

    /// <summary>Writes a record to the heirs that expect no later copy. Only one of them handles a failed timer.</summary>
    public void Place(SourceJournal from, in JournalRecord record, EntryFeatures features)
    {
        var own = OwnRecord.Of(record);
        var isShared = IsShared(from, own);
        var home = isShared ? notes[own.HomeKey] - 1 : own.IsCopy ? -1 : maps.HeirsOf(from.Partition)[0].Value;
        foreach (var share in maps.SharesOf(from.Partition))
        {
            if (isShared && !IsLast(share.KeyOf(own.Name)))
                continue;
            foreach (var heir in share.Heirs)
            {
                var isCopy = !own.IsNotice && heir.Value != home;
                var at = Write(journals[heir.Value], record, features, isCopy == own.IsCopy ? null : HeaderOf(record.Command, isCopy));
                journals[heir.Value].Remember(record.Command, at, isIndexed: from.Remembers(record.Command));
            }
        }
    }

    private static bool IsShared(SourceJournal from, OwnRecord own) => own.IsNotice || from.MayHaveCopies;

    private static CommandHeader HeaderOf(RecordedCommand command, bool isCopy)
    {
        var decoder = new RecordDecoder(command.Bytes);
        var header = CommandHeader.Read(ref decoder);
        return header with { Options = CustomHeaders.AsCopy(header.Options, isCopy) };
    }

    private bool IsLast(string key) => (notes[key] = Math.Max(0, notes[key] - 1)) == 0;

    private Location Write(TargetJournal journal, in JournalRecord record, EntryFeatures features, CommandHeader? changed)
    {
        var group = record.Groups.Next();
        var head = journal.State.Streams.GetOrAdd(maps.After.OwnStreamOf(journal.Partition).Value);
        var (at, encoder) = journal.Begin(RecordKind.Events, features);
        if (changed is { } header)
            EventsRecord.Write(encoder, header, head.Version + group.Count, groups: 1);
        else
            EventsRecord.Write(encoder, record.Command, head.Version + group.Count, groups: 1);
        journal.WriteGroup(head, group.Count, group.Events, group.HasExpired);
        journal.Complete();
        head.Advance(head.Version + group.Count, at);
        return at;
    }
}
