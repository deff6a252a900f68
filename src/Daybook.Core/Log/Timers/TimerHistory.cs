using System.Runtime.CompilerServices;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// Reads all that a partition has of its timers, in the order in which it is folded: the events that truncation carried, then those of the
/// journal. Unlike in a feed, the position of an event is that of the record that stores it, even if a later record commits it. One user at
/// a time.
/// </summary>
/// <param name="partition">The partition.</param>
/// <param name="journal">Its journal.</param>
internal sealed class TimerHistory(PartitionId partition, JournalReader journal)
{
    private readonly JournalManifest _manifest = journal.Manifest;
    private readonly Dictionary<TransactionId, (JournalOffset At, List<RecordedEvent>? Events)> _prepared = [];

    /// <summary>The offset after the last record that was read.</summary>
    public JournalOffset Next { get; private set; }

    /// <summary>The offset after the last record read that commits truncated events, or the start of the journal.</summary>
    public JournalOffset FirstReadable { get; private set; }

    /// <summary>The timer events that a record stores; null if it has none.</summary>
    public static List<RecordedEvent>? EventsIn(in JournalRecord record, Position position)
    {
        List<RecordedEvent>? found = null;
        for (var groups = record.Groups; groups.Left > 0;)
        {
            var group = groups.Next();
            var events = new RecordDecoder(group.Events);
            for (var i = 0; i < group.Count && !group.HasExpired; i++)
            {
                var stored = StoredEvent.Read(ref events);
                if (!stored.Type.StartsWith("daybook."u8) || !EngineEvents.OfTimers.Contains(TypeNames.Of(stored.Type)))
                    continue;
                (found ??= []).Add(new RecordedEvent(
                    RecordDecoder.StreamOf(group.Stream), new StreamVersion(group.FirstVersion + i), position, TypeNames.Of(stored.Type),
                    group.Events.Slice(stored.BodyStart, stored.BodyLength).ToArray(), record.Command.Metadata()));
            }
        }
        return found;
    }

    /// <summary>Only the events that truncation carried.</summary>
    public IAsyncEnumerable<RecordedEvent> CarriedAsync(CancellationToken cancellationToken) =>
        TimerLedger.ReadAsync(journal, _manifest, cancellationToken).SelectMany(entry => CarriedIn(entry));

    /// <summary>The events that are committed before an offset, up to which the journal is durable.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAsync(JournalOffset end, CancellationToken cancellationToken) =>
        ReadAsync(end, end, cancellationToken);

    /// <summary>Reads up to a cut, and on until the transactions that were prepared before it have ended.</summary>
    /// <param name="cut">The cut.</param>
    /// <param name="end">Where to stop at the latest; the journal is durable up to there.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<RecordedEvent> ReadAsync(
        JournalOffset cut, JournalOffset end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var carried in CarriedAsync(cancellationToken).ConfigureAwait(false))
            yield return carried;
        _prepared.Clear();
        Next = FirstReadable = _manifest.Start;
        var cursor = new JournalCursor(journal, Next);
        await using var closing = cursor.ConfigureAwait(false);
        while (Continues(cut, end))
        {
            var entry = await cursor.ReadDurableAsync(end, cancellationToken).ConfigureAwait(false) ?? throw new DaybookException(
                ErrorCode.Corrupted, $"The journal of partition {partition} ends before offset {cursor.Next}, though {end} is durable.");
            foreach (var recorded in CommittedIn(entry, cut, end))
                yield return recorded;
        }
    }

    private bool Continues(JournalOffset cut, JournalOffset end) => Next < end && (Next < cut || IsAnyPreparedBefore(cut));

    private bool IsAnyPreparedBefore(JournalOffset cut) => _prepared.Values.Any(prepared => prepared.At < cut);

    private List<RecordedEvent> CarriedIn(JournalEntry entry)
    {
        var events = new List<RecordedEvent>();
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            if (TimerLedger.Counts(record, _manifest))
                events.AddRange(EventsIn(record, new Position(partition, new JournalOffset(record.ResultVersion))) ?? []);
        }
        return events;
    }

    private List<RecordedEvent> CommittedIn(JournalEntry entry, JournalOffset cut, JournalOffset end)
    {
        var events = new List<RecordedEvent>();
        for (var cursor = entry.Records; Continues(cut, end) && cursor.MoveNext(); Next = Next.Plus(1))
        {
            if (CommittedBy(cursor.Read()) is { } committed)
                events.AddRange(committed);
        }
        return events;
    }

    private List<RecordedEvent>? CommittedBy(in JournalRecord record)
    {
        var stored = EventsIn(record, new Position(partition, Next));
        switch (record.Step)
        {
            case TransactionStep.Prepared:
                _prepared[record.Transaction] = (Next, stored);
                return null;
            case TransactionStep.Committed when _prepared.Remove(record.Transaction, out var prepared):
                return prepared.Events;
            case TransactionStep.Committed:
                FirstReadable = Next.Plus(1);
                return null;
            case TransactionStep.Aborted:
                _prepared.Remove(record.Transaction);
                return null;
            default:
                return stored;
        }
    }
}
