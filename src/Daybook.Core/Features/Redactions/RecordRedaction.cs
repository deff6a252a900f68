using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Redacts the record of a command: its events, its result, or the texts of its rejection.</summary>
internal sealed class RecordRedaction(RedactionPlan plan)
{
    private readonly byte[][] _streams = [.. plan.Streams.Select(Encoding.UTF8.GetBytes)];

    /// <summary>Prepared transactions that were aborted. No reader sees their events, so the old values are replaced in any of them.
    /// </summary>
    public HashSet<TransactionId> Aborted { get; } = [];

    /// <summary>Commands that were decided here, and have events in one of the plan's streams in another partition.</summary>
    public HashSet<CommandId> Related { get; } = [];

    /// <summary>Whether a record decides a transaction whose result has an old value, and does not show that it is affected.</summary>
    public bool MayBeRelated(in JournalRecord record) => record.Step == TransactionStep.Decided && record.Command.Result() is { } result
        && !MayRepeatValue(record) && plan.Old.Mask(result.Data.Span, alsoShort: false) is not null;

    /// <summary>Whether a name in UTF-8 is that of one of the plan's streams.</summary>
    public bool Has(ReadOnlySpan<byte> stream)
    {
        foreach (var name in _streams)
        {
            if (stream.SequenceEqual(name))
                return true;
        }
        return false;
    }

    /// <summary>Whether any event of a group has an old value, whatever its version.</summary>
    public bool RepeatsValue(in JournalRecord record, EventGroup group)
    {
        using var ignored = new RecordEncoder();
        return WriteEvents(record, group, isAborted: true, ignored);
    }

    /// <inheritdoc cref="IRecordEditor.TryEdit"/>
    public bool TryEdit(in JournalRecord record, RecordEncoder edited)
    {
        var body = record.Body;
        if (!body.Overlaps(record.Command.Bytes, out var header))
            return false;
        edited.WriteByte((byte)record.Kind);
        edited.WriteRaw(body[..header]);
        var isChanged = WriteHeader(record, edited);
        var at = header + record.Command.Bytes.Length;
        if (record.IsRejected)
            return WriteRejection(record, body[at..], edited);
        for (var groups = record.Groups; groups.Left > 0;)
        {
            var group = groups.Next();
            if (!Has(group.Stream) && !EngineEvents.IsPartitionStream(group.Stream))
                continue;
            edited.WriteRaw(body[at..(group.EventsStart - sizeof(int))]);
            var isAborted = record.Step == TransactionStep.Prepared && Aborted.Contains(record.Transaction);
            isChanged |= WriteEvents(record, group, isAborted, edited);
            at = group.EventsStart + group.Events.Length;
        }
        edited.WriteRaw(body[at..]);
        return isChanged;
    }

    private bool WriteEvents(in JournalRecord record, EventGroup group, bool isAborted, RecordEncoder edited)
    {
        var (length, at, isChanged) = (edited.BeginLength(), 0, false);
        var (stream, command) = (Encoding.UTF8.GetString(group.Stream), record.Command.Id);
        var events = new RecordDecoder(group.Events);
        for (var i = 0; i < group.Count && !group.HasExpired; i++)
        {
            var stored = StoredEvent.Read(ref events);
            var body = group.Events.Slice(stored.BodyStart, stored.BodyLength);
            if ((plan.Redact(stream, group.FirstVersion + i, command, TypeNames.Of(stored.Type), body)
                ?? (isAborted ? plan.Old.Mask(body, plan.HasCommand(command.Value)) : null)) is not { } redacted)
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

    /// <summary>The result is the last part of a header.</summary>
    private bool WriteHeader(in JournalRecord record, RecordEncoder edited)
    {
        var command = record.Command;
        if (command.Result() is not { } result || !MayRepeatValue(record)
            || plan.Old.Mask(result.Data.Span, plan.HasCommand(command.Id.Value)) is not { } masked || !IsOfTenant(record))
        {
            edited.WriteRaw(command.Bytes);
            return false;
        }
        using var before = new RecordEncoder();
        CommandAttributes.Write(before, result);
        edited.WriteRaw(command.Bytes[..^before.Length]);
        CommandAttributes.Write(edited, result with { Data = masked });
        return true;
    }

    private bool WriteRejection(in JournalRecord record, ReadOnlySpan<byte> texts, RecordEncoder edited)
    {
        var decoder = new RecordDecoder(texts);
        var (reason, detail) = (decoder.ReadText(), decoder.ReadByte() == 1 ? decoder.ReadText() : null);
        if ((!plan.Old.AreIn(reason) && !plan.Old.AreIn(detail)) || !IsOfTenant(record))
            return false;
        edited.WriteText(plan.Old.Mask(reason));
        edited.WriteByte(detail is null ? (byte)0 : (byte)1);
        if (detail is not null)
            edited.WriteText(plan.Old.Mask(detail));
        edited.WriteRaw(texts[decoder.Position..]);
        return true;
    }

    /// <summary>A record without events does not say which aggregates its command had.</summary>
    private bool MayRepeatValue(in JournalRecord record)
    {
        for (var groups = record.Groups; groups.Left > 0;)
        {
            if (Has(groups.Next().Stream))
                return true;
        }
        return record.Groups.Left == 0 || plan.HasCommand(record.Command.Id.Value) || Related.Contains(record.Command.Id);
    }

    private bool IsOfTenant(in JournalRecord record) => record.Groups.Left > 0 || plan.HasCommand(record.Command.Id.Value)
        || record.Command.Metadata().Headers?.GetValueOrDefault(TenantScope.Header) == plan.Tenant;
}
