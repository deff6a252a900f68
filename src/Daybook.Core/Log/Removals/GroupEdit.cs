using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Writes the parts of a record with events again, for the editors of deletions.</summary>
internal static class GroupEdit
{
    /// <summary>Writes the kind of a record, and its body up to the groups.</summary>
    /// <param name="edited">The new record.</param>
    /// <param name="record">The old one.</param>
    /// <param name="command">The header of the new one.</param>
    /// <param name="groups">How many groups follow.</param>
    public static void Begin(RecordEncoder edited, in JournalRecord record, RecordedCommand command, int groups)
    {
        edited.WriteByte((byte)record.Kind);
        if (record.Step == TransactionStep.Decided)
            RecordBodies.BeginDecision(edited, record.Transaction, record.Participants.ToArray());
        if (record.Step == TransactionStep.Prepared)
            RecordBodies.WritePrepared(edited, record.Transaction, command, groups);
        else
            EventsRecord.Write(edited, command, record.ResultVersion, groups);
    }

    public static bool IsOfEngine(in EventGroup group) => group.Stream.StartsWith("daybook."u8);

    /// <summary>Copies a group with its versions and its link.</summary>
    /// <param name="group">The group.</param>
    /// <param name="edited">The new record.</param>
    /// <param name="replace">Returns the replacement of an event, or null to keep it. Without it, all are kept.</param>
    /// <param name="keeps">Exempts the events with certain attributes from that.</param>
    /// <returns>Whether an event was replaced.</returns>
    public static bool Copy(
        in EventGroup group, RecordEncoder edited, Func<EventData, EventData?>? replace, Predicate<EventAttributes>? keeps = null)
    {
        var place = EventGroup.Begin(edited, Encoding.UTF8.GetString(group.Stream), group.FirstVersion, group.Count, group.Previous);
        var events = new RecordDecoder(group.Events);
        var isChanged = false;
        for (var i = 0; replace is not null && i < group.Count && !group.HasExpired; i++)
        {
            var start = events.Position;
            var stored = EventCodec.Read(ref events, out var attributes);
            if (keeps?.Invoke(attributes) == true || replace(stored) is not { } other)
            {
                edited.WriteRaw(events.Since(start));
                continue;
            }
            var length = StoredEvent.Begin(edited, other.Type);
            edited.WriteRaw(other.Data.Span);
            StoredEvent.End(edited, length);
            isChanged = true;
        }
        edited.WriteRaw(group.Events[events.Position..]);
        EventGroup.End(edited, place);
        return isChanged;
    }
}
