using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// Takes the content of deleted aggregates out of journal records. Each event is replaced and none is dropped, because records are shared
/// with other aggregates: their commits, ranks and links count the groups. So a journal is consistent however many ledgers are edited.
/// </summary>
/// <remarks>A tagged event stays if readers get it from this stream for an aggregate that is not deleted. It goes with the last of those.
/// </remarks>
/// <param name="streams">The aggregates, in a set with the ordinal comparer.</param>
/// <param name="earlier">The aggregates of other deletions.</param>
/// <param name="blank">What replaces each of their events. Readers must not see it.</param>
/// <param name="replace">Returns the replacement of an event in another stream; null if it has nothing of the aggregates. Only events of
/// the engine can have any.</param>
internal sealed class AggregateEditor(
    HashSet<string> streams, Tombstones earlier, EventData blank, Func<StreamId, EventData, EventData?> replace)
{
    private readonly HashSet<ulong> _hashes = [.. streams.Select(stream => ResultSources.HashOf(Encoding.UTF8.GetBytes(stream)))];
    private readonly Func<EventData, EventData?> _toBlank = _ => blank;

    /// <summary>The tenants of the aggregates that are in this partition, with an empty name for none. A result that an earlier release
    /// has recorded without events does not say whose it is, so theirs are all removed.</summary>
    public IReadOnlyCollection<string> LocalScopes { get; init; } = [];

    /// <summary>The book's level.</summary>
    public required Version Level { get; init; }

    /// <summary>Whether a stream, named in UTF-8, is one of the aggregates.</summary>
    public bool Has(ReadOnlySpan<byte> stream)
    {
        Span<char> name = stackalloc char[StreamId.MaxLength];
        return streams.GetAlternateLookup<ReadOnlySpan<char>>().Contains(name[..StreamTable.Decode(stream, name)]);
    }

    /// <summary>Whether this or another deletion has a stream.</summary>
    public bool IsDeleted(ReadOnlySpan<byte> stream)
    {
        Span<char> buffer = stackalloc char[StreamId.MaxLength];
        ReadOnlySpan<char> name = buffer[..StreamTable.Decode(stream, buffer)];
        return streams.GetAlternateLookup<ReadOnlySpan<char>>().Contains(name) || earlier.Has(name);
    }

    /// <inheritdoc cref="IsDeleted(ReadOnlySpan{byte})"/>
    public bool IsDeleted(string stream) => streams.Contains(stream) || earlier.Has(stream);

    /// <summary>The aggregates that a rejection or conflict names.</summary>
    public IEnumerable<string> NamedBy(in JournalRecord failure) =>
        Encoding.UTF8.GetString(RejectionHeaders.StreamsIn(failure)).Split((char)RejectionHeaders.Separator).Where(streams.Contains);

    /// <summary>Whether a group only takes or frees a unique value for the aggregates.</summary>
    public bool IsOwnClaim(in EventGroup group)
    {
        var events = new RecordDecoder(group.Events);
        for (var i = 0; i < group.Count && !group.HasExpired; i++)
        {
            var stored = StoredEvent.Read(ref events);
            var position = 0;
            if (!IsClaim(stored) || !stored.Attributes.TryReadTag(ref position, out var owner) || !Has(owner))
                return false;
        }
        return !group.HasExpired;
    }

    /// <summary>Whether an event takes or frees a unique value. Its first tag is the owner.</summary>
    public static bool IsClaim(in StoredEvent stored) => stored.Type.StartsWith("daybook.value-"u8);

    /// <summary>Writes the kind and the body that replace a record.</summary>
    /// <returns>False if it stays as it is. Nothing is written then.</returns>
    public bool TryEdit(in JournalRecord record, RecordEncoder edited)
    {
        var start = edited.Length;
        if (record.IsSnapshot)
            EditSnapshot(record.Snapshot, edited);
        else if (record.IsFailure)
            EditFailure(record, edited);
        else
            EditGroups(record, edited);
        if (edited.Length > start && !edited.WrittenSpan[(start + 1)..].SequenceEqual(record.Body))
            return true;
        edited.Rewind(start);
        return false;
    }

    /// <summary>A header without its result.</summary>
    private static CommandHeader HeaderOf(RecordedCommand command)
    {
        var decoder = new RecordDecoder(command.Bytes);
        var header = CommandHeader.Read(ref decoder);
        return command.Metadata().Size.IsHistory ? header with { Options = CustomHeaders.AsHistory(header.Options) } : header;
    }

    /// <summary>What the engine needs of a header: the id, the times, and what finds the command or counts its events.</summary>
    private static CommandHeader Bare(RecordedCommand command, ulong fingerprint = 0)
    {
        var header = HeaderOf(command);
        var kept = header.Options.Headers?.Where(each => each.Key is TenantScope.Header or CustomHeaders.Chain or CustomHeaders.EventCount
            or RejectionHeaders.Command or RejectionHeaders.Streams).ToDictionary();
        var options = new CommandOptions
        {
            Tenant = header.Options.Tenant, CausedAt = header.Options.CausedAt, OriginalTime = header.Options.OriginalTime,
            Headers = kept is { Count: > 0 } ? kept : null,
        };
        return new CommandHeader(header.CommandId, header.TimeTicks, options, fingerprint);
    }

    private void EditSnapshot(SnapshotRecord snapshot, RecordEncoder edited)
    {
        if (!Has(snapshot.Stream))
            return;
        edited.WriteByte((byte)RecordKind.Snapshot);
        var name = Encoding.UTF8.GetString(snapshot.Stream);
        SnapshotRecord.End(edited, SnapshotRecord.Begin(edited, name, snapshot.Version, StoredSnapshot.DeletionFingerprint));
    }

    private void EditFailure(in JournalRecord record, RecordEncoder edited)
    {
        var isNamed = NamedBy(record).Any();
        if (!isNamed && !ResultSources.HasAny(record.Command.Header(ResultSources.Header), _hashes))
            return;
        edited.WriteByte((byte)record.Kind);
        var outcome = record.Outcome(default);
        if (!isNamed && outcome is Outcome.Rejected lookedUp)
            RecordBodies.WriteRejected(edited, HeaderOf(record.Command) with { Sources = null }, lookedUp.Reason, detail: null);
        else if (outcome is Outcome.Conflict conflict)
            RecordBodies.WriteConflict(edited, Bare(record.Command), conflict.Stream.Value, conflict.Actual.Value);
        else
            RecordBodies.WriteRejected(edited, Bare(record.Command), Tombstones.Reason, detail: null);
    }

    /// <summary>A record keeps its metadata only if it has events of other aggregates, and its result only if that cannot come from a
    /// deleted one.</summary>
    private void EditGroups(in JournalRecord record, RecordEncoder edited)
    {
        var emptied = 0;
        var losesResult = IsSourceOfResult(record);
        var mayChange = losesResult;
        for (var groups = record.Groups; groups.Left > 0;)
        {
            var group = groups.Next();
            var isDeleted = IsDeleted(group.Stream);
            emptied += (isDeleted ? !KeepsAny(group) : IsOwnClaim(group)) ? 1 : 0;
            losesResult |= isDeleted;
            mayChange |= isDeleted || HasEngineEvents(group);
        }
        if (emptied == 0 && !mayChange)
            return;
        if (emptied == record.Groups.Left)
            Begin(record, Bare(record.Command, CommandFingerprint.Erase(record.Command.Fingerprint, Level)), edited);
        else if (losesResult && record.Command.Result() is not null)
            Begin(record, HeaderOf(record.Command) with { Sources = null }, edited);
        else
            GroupEdit.Begin(edited, record, record.Command, record.Groups.Left);
        for (var groups = record.Groups; groups.Left > 0;)
        {
            var group = groups.Next();
            if (IsDeleted(group.Stream))
                GroupEdit.Copy(group, edited, _toBlank, KeptIn(Encoding.UTF8.GetString(group.Stream)));
            else
                GroupEdit.Copy(group, edited, HasEngineEvents(group) ? ReplaceIn(RecordDecoder.StreamOf(group.Stream)) : null);
        }
        EventRanks.Write(edited, EventRanks.Of(record.Groups));
    }

    private static bool HasEngineEvents(in EventGroup group) => GroupEdit.IsOfEngine(group) || group.Events.IndexOf("daybook."u8) >= 0;

    private Func<EventData, EventData?> ReplaceIn(StreamId stream) => stored => replace(stream, stored);

    private bool IsSourceOfResult(in JournalRecord record)
    {
        if (!record.IsAccepted)
            return false;
        if (record.Command.Header(ResultSources.Header) is [_, ..] sources)
            return ResultSources.HasAny(sources, _hashes);
        return record.Groups.Left == 0 && record.Command.Result() is not null
            && LocalScopes.Contains(Encoding.UTF8.GetString(record.Command.Header(TenantScope.Header)));
    }

    private bool KeepsAny(in EventGroup group)
    {
        var keeps = KeptIn(Encoding.UTF8.GetString(group.Stream));
        var events = new RecordDecoder(group.Events);
        for (var i = 0; i < group.Count && !group.HasExpired; i++)
        {
            var stored = StoredEvent.Read(ref events);
            if (keeps(stored.Attributes) && !Ascii.Equals(stored.Type, blank.Type))
                return true;
        }
        return false;
    }

    /// <summary>Another deletion replaces its untagged events itself. It may not have found their timers yet.</summary>
    private Predicate<EventAttributes> KeptIn(string stream) => attributes => attributes.Tags() is [_, _, ..] tags
        ? TagCopies.RepresentedBy(stream, tags).Exists(other => !IsDeleted(other))
        : !streams.Contains(stream);

    private static void Begin(in JournalRecord record, CommandHeader replacement, RecordEncoder edited)
    {
        using var header = new RecordEncoder();
        replacement.Write(header);
        edited.Require(header.Features);
        GroupEdit.Begin(edited, record, EventsRecord.CommandOf(header.WrittenSpan), record.Groups.Left);
    }
}
