namespace Daybook.Core.Log;

/// <summary>A run of a journal as a reader by transaction needs it: events stand where they are stored, also if only prepared.</summary>
/// <param name="Next">The offset to ask for next.</param>
/// <param name="Steps">The records that store, commit or abort events, in order.</param>
internal sealed record StepBatch(JournalOffset Next, IReadOnlyList<JournalStep> Steps)
{
    /// <summary>The records that store, commit or abort events, in order.</summary>
    public IReadOnlyList<JournalStep> Steps { get; } = Steps;

    /// <summary>The <see cref="EventWeight"/> of its events.</summary>
    public long Weight { get; } = Steps.Sum(static step => EventWeight.Of(step.Events));
}

/// <summary>A record that stores, commits or aborts events.</summary>
/// <param name="Position">The record.</param>
/// <param name="Kind">Its role; <see cref="TransactionStep.None"/> for a command whose events are all here.</param>
/// <param name="Transaction">The transaction, unless the role is none.</param>
internal sealed record JournalStep(Position Position, TransactionStep Kind, TransactionId Transaction)
{
    /// <summary>For a decision, the other partitions that got events.</summary>
    public PartitionId[] Participants { get; init; } = [];

    /// <summary>Its command's <see cref="RecordedCommand.Stamp"/>; the least value for a record without a command.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>Its stored number; the default value if it has none.</summary>
    public SequenceNumber Number { get; init; }

    /// <summary>Its place in the book's order.</summary>
    public SequenceNumber Sequence => Number.IsStored ? Number : SequenceNumber.OfTime(Time);

    /// <summary>The events that it stores, with the copies that <see cref="TagCopies"/> keeps.</summary>
    public IReadOnlyList<RecordedEvent> Events { get; init; } = [];

    /// <summary>Whether it stored further events, which have expired.</summary>
    public bool LacksEvents { get; init; }

    /// <summary>The streams of those events; null if they are not known, as in a step from another process.</summary>
    public List<StreamId>? Expired { get; init; }

    /// <summary>Whether it is the part of a transaction in one journal.</summary>
    public bool IsBranch => Kind is TransactionStep.Prepared or TransactionStep.Decided;

    /// <summary>Adds the steps of an entry from an offset on, until their events fill a number of bytes.</summary>
    /// <returns>The first record that was not read, and the <see cref="EventWeight"/> of those that were.</returns>
    public static (JournalOffset Next, long Bytes) Read(
        PartitionId partition, JournalEntry entry, JournalOffset first, List<JournalStep> steps, long room)
    {
        var (offset, bytes) = (entry.Frame.First, 0L);
        var copies = entry.Data.Length > room; // a few records must not keep their whole entry in memory
        for (var cursor = entry.Records; bytes < room && cursor.MoveNext(); offset = offset.Plus(1))
        {
            if (offset < first)
                continue;
            var record = cursor.Read();
            record.ThrowIfUnknown(entry.Ledger);
            var (before, number) = (steps.Count, entry.NumberAt(offset));
            if (record.Step is TransactionStep.Committed or TransactionStep.Aborted)
                steps.Add(new JournalStep(new Position(partition, offset), record.Step, record.Transaction) { Number = number });
            else if (record.Step is TransactionStep.Prepared or TransactionStep.Decided || record.Groups.Left > 0)
            {
                var body = copies ? cursor.Body.ToArray() : entry.Data[cursor.BodyStart..];
                steps.Add(Of(new Position(partition, offset), record, body, number));
            }
            bytes += steps.Count > before ? EventWeight.Of(steps[^1].Events) : 0;
        }
        return (bytes < room ? entry.Frame.Next : offset, bytes);
    }

    private static JournalStep Of(Position position, in JournalRecord record, ReadOnlyMemory<byte> body, SequenceNumber number)
    {
        RecordedEvent[] events = [];
        List<StreamId>? expired = null;
        foreach (var slice in RecordReader.Slices(body, record, [], position.Offset, number: number))
        {
            if (slice.HasExpired)
                (expired ??= []).Add(slice.Stream);
            else
                events = events is [] ? slice.Events(position.Partition) : [.. events, .. slice.Events(position.Partition)];
        }
        EventRanks.Sort(events);
        return new JournalStep(position, record.Step, record.Transaction)
        {
            Participants = record.Participants.Count == 0 ? [] : record.Participants.ToArray(),
            Time = record.Command.Stamp,
            Number = number,
            Events = Array.TrueForAll(events, TagCopies.IsFirstOfCategory) ? events : Array.FindAll(events, TagCopies.IsFirstOfCategory),
            LacksEvents = expired is not null,
            Expired = expired,
        };
    }
}
