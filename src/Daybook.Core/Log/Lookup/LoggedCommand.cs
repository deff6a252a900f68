using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>What a journal says about a command: one of its records, or several after <see cref="Join"/>.</summary>
/// <param name="Position">The record; the default if it is not known.</param>
/// <param name="Header">Its header.</param>
/// <param name="Outcome">Null for the events that a participant has prepared.</param>
internal sealed record LoggedCommand(Position Position, CommandHeader Header, Outcome? Outcome)
{
    public CommandId Id => Header.CommandId;

    public DateTimeOffset Time => Header.Options.OriginalTime ?? new DateTimeOffset(Header.TimeTicks, TimeSpan.Zero);

    /// <summary>The same for the copies that a re-partitioning makes, and different for commands that only share an id.</summary>
    public (CommandId, long, ulong) Identity => (Id, Header.TimeTicks, Header.Fingerprint);

    /// <summary>Null unless the record decides or prepares a transaction across partitions.</summary>
    public TransactionId? Transaction { get; init; }

    /// <summary>For a decision, the other partitions that got events.</summary>
    public PartitionId[] Participants { get; init; } = [];

    /// <summary>The aggregates that got events, or those that a rejected command named.</summary>
    public StreamId[] Streams { get; init; } = [];

    /// <summary>Whether it may have streams that are not listed.</summary>
    public bool LacksStreams { get; init; }

    /// <summary>Its events that have not expired, without copies and claims of unique values.</summary>
    public LoggedEvent[] Events { get; init; } = [];

    /// <summary>A command of which only the outcome and the header are known.</summary>
    public static LoggedCommand Of(Position position, in CommandHeader header, Outcome outcome)
    {
        var streams = RejectionHeaders.StreamsOf(outcome, header);
        return new LoggedCommand(position, header, outcome) { Streams = streams, LacksStreams = streams.Length == 0 };
    }

    /// <summary>A record with a command. The handler's result is left out.</summary>
    /// <param name="position">Its position.</param>
    /// <param name="record">The record.</param>
    /// <param name="body">Its bytes; empty for a <see cref="KeptOutcome"/>, which has lost its events.</param>
    public static LoggedCommand Of(Position position, in JournalRecord record, ReadOnlyMemory<byte> body)
    {
        var decoder = new RecordDecoder(record.Command.Bytes);
        var header = CommandHeader.Read(ref decoder);
        var outcome = !record.HasOutcome ? null
            : record.IsAccepted ? new Outcome.Accepted(header.CommandId, position, new StreamVersion(record.ResultVersion))
            : record.Outcome(position);
        if (outcome is not null && (body.IsEmpty || !record.IsAccepted))
            return Of(position, header, outcome) with { Transaction = TransactionOf(record) };
        var groups = RecordReader.Slices(body, record, [], position.Offset).Select(slice => (slice.Stream, slice.HasExpired,
            Events: slice.HasExpired ? [] : Array.FindAll(slice.Events(position.Partition), IsShown))).ToList();
        return new LoggedCommand(position, header, outcome)
        {
            Transaction = TransactionOf(record),
            Participants = record.Participants.Count == 0 ? [] : record.Participants.ToArray(),
            Streams = [.. groups.Where(group => group.HasExpired || group.Events.Length > 0).Select(group => group.Stream)],
            Events = [.. groups.SelectMany(group => group.Events).Where(each => !each.IsCopy).Select(LoggedEvent.Of)],
        };
    }

    /// <summary>Joins the records of each command. Prepared events count only if their decision is among the records.</summary>
    public static List<LoggedCommand> Join(IReadOnlyCollection<LoggedCommand> records)
    {
        var prepared = records.Where(record => record.Outcome is null).ToLookup(record => record.Transaction);
        return [.. records.Where(record => record.Outcome is not null).GroupBy(record => record.Identity).Select(copies =>
        {
            var parts = copies.Concat(copies.Select(copy => copy.Transaction).Distinct().SelectMany(each => prepared[each])).ToList();
            return parts[0] with
            {
                Streams = [.. parts.SelectMany(part => part.Streams).Distinct()],
                LacksStreams = parts.Exists(part => part.LacksStreams),
                Events = [.. parts.SelectMany(part => part.Events).DistinctBy(each => (each.Stream, each.Version))],
            };
        })];
    }

    private static TransactionId? TransactionOf(in JournalRecord record) => record.Step == TransactionStep.None ? null : record.Transaction;

    private static bool IsShown(RecordedEvent each) => !EngineEvents.Has(each.Type) || EngineEvents.OfTimers.Contains(each.Type);
}

/// <summary>An event of a <see cref="LoggedCommand"/>.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Version">Its version.</param>
/// <param name="Type">Its stored type.</param>
/// <param name="Timer">The body if it sets or cancels a timer; otherwise empty.</param>
internal sealed record LoggedEvent(StreamId Stream, long Version, string Type, byte[] Timer)
{
    public static LoggedEvent Of(RecordedEvent recorded) => new(recorded.Stream, recorded.Version.Value, recorded.Type,
        recorded.Type is EngineEvents.Scheduled or EngineEvents.Cancelled ? recorded.Data.ToArray() : []);
}
