using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Redacts the record of a command: its events, its timers and its outcome. The dry run uses it too, and discards the result.
/// </summary>
internal sealed class RecordRedaction(RedactionScope scope)
{
    private readonly OutcomeRedaction _outcomes = new(scope);
    private readonly CommandRedaction _timers = new(scope);

    /// <summary>Loads what is needed to edit some records, by editing them once.</summary>
    public async ValueTask PrepareAsync(StoredRecords records, CancellationToken cancellationToken)
    {
        using var ignored = new RecordEncoder();
        await scope.LoadedAsync(() => records.Visit(Edit), cancellationToken).ConfigureAwait(false);

        void Edit(in JournalRecord record)
        {
            ignored.Rewind(0);
            TryEdit(record, ignored);
        }
    }

    /// <inheritdoc cref="IRecordEditor.TryEdit"/>
    public bool TryEdit(in JournalRecord record, RecordEncoder edited)
    {
        var body = record.Body;
        if (!scope.Covers(record) || !body.Overlaps(record.Command.Bytes, out var header))
            return false;
        edited.WriteByte((byte)record.Kind);
        edited.WriteRaw(body[..header]);
        var isChanged = _outcomes.WriteHeader(record, edited);
        var at = header + record.Command.Bytes.Length;
        if (record.IsRejected)
            return _outcomes.WriteRejection(record, body[at..], edited);
        for (var groups = record.Groups; groups.Left > 0;)
        {
            var group = groups.Next();
            if (!scope.Has(group.Stream) && group.Events.IndexOf("daybook."u8) < 0)
                continue;
            edited.WriteRaw(body[at..(group.EventsStart - sizeof(int))]);
            isChanged |= WriteEvents(record, group, edited);
            at = group.EventsStart + group.Events.Length;
        }
        edited.WriteRaw(body[at..]);
        return isChanged;
    }

    private bool WriteEvents(in JournalRecord record, EventGroup group, RecordEncoder edited)
    {
        var (length, at, isChanged) = (edited.BeginLength(), 0, false);
        var events = new RecordDecoder(group.Events);
        for (var i = 0; i < group.Count && !group.HasExpired; i++)
        {
            var stored = StoredEvent.Read(ref events);
            var body = group.Events.Slice(stored.BodyStart, stored.BodyLength);
            if (Redact(record, group, group.FirstVersion + i, TypeNames.Of(stored.Type), body) is not { } redacted)
                continue;
            edited.WriteRaw(group.Events[at..(stored.BodyStart - sizeof(int))]);
            edited.WriteInt32(redacted.Length);
            edited.WriteRaw(redacted);
            (at, isChanged) = (events.Position, true);
        }
        edited.WriteRaw(group.Events[at..]);
        edited.EndLength(length);
        return isChanged;
    }

    /// <summary>No reader sees the events of an aborted transaction, so the old values are replaced in any of their fields.</summary>
    private byte[]? Redact(in JournalRecord record, EventGroup group, long version, string type, ReadOnlySpan<byte> body)
    {
        var (plan, stream, command) = (scope.Plan, RecordDecoder.StreamOf(group.Stream), record.Command.Id);
        if (EngineEvents.OfTimers.Contains(type))
            return _timers.RedactEvent(stream, version, command, type, body);
        if (!scope.Has(group.Stream))
            return null;
        var patched = plan.Redact(stream.Value, version, command, type, body);
        return record.Step == TransactionStep.Prepared
            && plan.Old.Mask(patched ?? body, plan.HasCommand(command.Value) ? Reach.All : Reach.Long, CopyCheck.None) is { } masked
            && scope.Commands.Lacks(stream, group.FirstVersion, command)
            ? masked
            : patched;
    }
}
