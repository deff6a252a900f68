using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Redacts the result or the rejection in the record of a command. Any command of the tenant may have read an old value, since a
/// record does not name the aggregates that were only read.</summary>
internal sealed class OutcomeRedaction(RedactionScope scope)
{
    private OldValues Old => scope.Plan.Old;

    /// <summary>Writes the header, whose last part is the result.</summary>
    /// <returns>Whether it has changed.</returns>
    public bool WriteHeader(in JournalRecord record, RecordEncoder edited)
    {
        var command = record.Command;
        if (command.Result() is not { } result || Redact(record, result) is not { } masked)
        {
            edited.WriteRaw(command.Bytes);
            return false;
        }
        using var before = new RecordEncoder();
        CommandAttributes.Write(before, result);
        edited.WriteRaw(command.Bytes[..^before.Length]);
        CommandAttributes.Write(edited, result with { Data = masked });
        scope.Findings?.Changes(Place.Result);
        return true;
    }

    /// <summary>Writes what follows the header of a rejection.</summary>
    /// <returns>Whether it has changed.</returns>
    public bool WriteRejection(in JournalRecord record, ReadOnlySpan<byte> texts, RecordEncoder edited)
    {
        var decoder = new RecordDecoder(texts);
        var (reason, detail) = (decoder.ReadText(), decoder.ReadByte() == 1 ? decoder.ReadText() : null);
        var reach = MayNameStream(record) ? Reach.Long : Reach.Distinctive;
        // Clients act on a reason that is a code, such as "creditCard-expired".
        var newReason = Old.Mask(reason, reason.Contains(' ', StringComparison.Ordinal) ? reach : Reach.Distinctive);
        var newDetail = detail is null ? null : Redact(detail, reach);
        if (newReason == reason && newDetail == detail)
            return false;
        edited.WriteText(newReason);
        edited.WriteByte(newDetail is null ? (byte)0 : (byte)1);
        if (newDetail is not null)
            edited.WriteText(newDetail);
        edited.WriteRaw(texts[decoder.Position..]);
        scope.Findings?.Changes(Place.Rejection);
        return true;
    }

    private string Redact(string detail, Reach reach) => Encoding.UTF8.GetBytes(detail) is var bytes && PersonalValues.IsSealedWhole(bytes)
        ? Encoding.UTF8.GetString(scope.Mask(bytes, reach) ?? bytes)
        : Old.Mask(detail, reach);

    private byte[]? Redact(in JournalRecord record, EventData result)
    {
        if (scope.Plan.HasCommand(record.Command.Id.Value))
            return Mask(result, Reach.All);
        if (Mask(result, Reach.Long) is not { } masked)
            return null;
        if (record.Groups.Left == 0 || HasStream(record)
            || (record.Step == TransactionStep.Decided && scope.Commands.IsRelated(record.Command.Id)))
            return masked;
        return HasEventWithValue(record) ? null : Mask(result, Reach.Distinctive); // it changes when that event is redacted
    }

    /// <summary>A word stays if a retry could not read the result without it, as with the name of an enum's member or a derived type.
    /// </summary>
    private byte[]? Mask(EventData result, Reach reach)
    {
        var words = new List<string>();
        var masked = Replace(token =>
        {
            if (token.Text.All(char.IsAsciiLetter))
                words.Add(token.Pointer);
            return true;
        });
        if (words.Count == 0 || IsReadable(masked) || !IsReadable(null))
            return masked;
        var needed = words.FindAll(word => !IsReadable(Replace(token => token.Pointer == word)));
        return Replace(token => !needed.Contains(token.Pointer));

        byte[]? Replace(Predicate<JsonToken> isWanted) => scope.Encrypted.Replace(
            result.Data.Span, token => Old.ReplacementOf(token, reach) is { } json && isWanted(token) ? json : null);

        bool IsReadable(byte[]? changed) =>
            scope.Model.CanRead(result with { Data = scope.Encrypted.Open(changed ?? result.Data.ToArray()) });
    }

    private bool MayNameStream(in JournalRecord record)
    {
        var names = RejectionHeaders.StreamsIn(record);
        foreach (var name in names.Split(RejectionHeaders.Separator))
        {
            if (scope.Has(names[name]))
                return true;
        }
        return names.IsEmpty;
    }

    private bool HasStream(in JournalRecord record)
    {
        for (var groups = record.Groups; groups.Left > 0;)
        {
            if (scope.Has(groups.Next().Stream))
                return true;
        }
        return false;
    }

    private bool HasEventWithValue(in JournalRecord record)
    {
        for (var groups = record.Groups; groups.Left > 0;)
        {
            var group = groups.Next();
            for (var events = new RecordDecoder(group.Events); !group.HasExpired && !events.AtEnd;)
            {
                var stored = StoredEvent.Read(ref events);
                if (!EngineEvents.Has(TypeNames.Of(stored.Type))
                    && Old.AreIn(Encoding.UTF8.GetString(group.Events.Slice(stored.BodyStart, stored.BodyLength))))
                    return true;
            }
        }
        return false;
    }
}
