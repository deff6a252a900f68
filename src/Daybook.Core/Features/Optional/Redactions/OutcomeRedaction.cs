using System.Buffers.Binary;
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

    private HashSet<ulong> Hashes =>
        field ??= [.. scope.Plan.Streams.Select(stream => ResultSources.HashOf(Encoding.UTF8.GetBytes(stream)))];

    /// <summary>Writes the header, whose last part is the result.</summary>
    /// <returns>Whether it has changed.</returns>
    public bool WriteHeader(in JournalRecord record, RecordEncoder edited)
    {
        var start = edited.Length;
        if (!scope.Plan.HasCommand(record.Command.Id.Value))
            return WriteResult(record, record.Command, edited);
        var headers = RedactedHeaders.ChangesOf(scope.Plan.Events, record.Command.Metadata());
        var command = headers.Count > 0 ? record.Command.With(headers) : record.Command;
        for (var groups = record.Groups; headers.Count > 0 && groups.Left > 0;)
        {
            var group = groups.Next();
            for (var version = group.FirstVersion; version <= group.LastVersion; version++)
                scope.Findings?.Changes(Place.Metadata, Encoding.UTF8.GetString(group.Stream), version);
        }
        return WriteResult(record, command, edited) | BlankHashes(command, edited, start) | headers.Count > 0;
    }

    /// <summary>The hashes of a redacted command could confirm a guess of the old value, and the address that it created may have that
    /// value in any encoding.</summary>
    private bool BlankHashes(RecordedCommand command, RecordEncoder edited, int start)
    {
        var header = edited.Slice(start, edited.Length - start);
        var hasContent = CommandFingerprint.HasContent(command.Fingerprint);
        if (hasContent)
        {
            var erased = CommandFingerprint.Erase(command.Fingerprint, scope.Context.Host.Running.Level.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(header[RecordedCommand.FingerprintAt..], erased);
        }
        var receipt = command.Header(CustomHeaders.Receipt);
        if (receipt.Length < RequestReceipt.HashLength || !command.Bytes.Overlaps(receipt, out var at))
            return hasContent;
        var blanked = header.Slice(at, receipt.Length);
        blanked[..RequestReceipt.HashLength].Fill((byte)'0');
        blanked[RequestReceipt.HashLength..].Fill((byte)' ');
        return hasContent || !blanked.SequenceEqual(receipt);
    }

    private bool WriteResult(in JournalRecord record, RecordedCommand command, RecordEncoder edited)
    {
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
        var streams = NamedStreams(record);
        var isOwn = streams.Exists(scope.Plan.Streams.Contains);
        var reach = isOwn || streams.Count == 0 ? Reach.Long : Reach.Distinctive;
        var check = scope.CheckOf(isOwn ? CopyPlace.Message : CopyPlace.Unrelated, streams);
        // Clients act on a reason that is a code, such as "creditCard-expired".
        var newReason = Old.Mask(reason, reason.Contains(' ', StringComparison.Ordinal) ? reach : Reach.Distinctive, check);
        // The detail of a redacted aggregate's rejection may have a short value, or any part of one, which no search would find.
        var hasRead = isOwn || ResultSources.HasAny(record.Command.Header(ResultSources.Header), Hashes);
        var newDetail = detail is null || hasRead ? null : Redact(detail, reach, check);
        if (check.HasDoubts)
            scope.Findings?.Doubts(Place.Rejection, record.Command.Id.ToString());
        if (newReason == reason && newDetail == detail)
            return false;
        edited.WriteText(newReason);
        edited.WriteOptionalText(newDetail);
        edited.WriteRaw(texts[decoder.Position..]);
        scope.Findings?.Changes(Place.Rejection);
        return true;
    }

    private string Redact(string detail, Reach reach, CopyCheck check) =>
        Encoding.UTF8.GetBytes(detail) is var bytes && PersonalValues.IsSealedWhole(bytes)
            ? Encoding.UTF8.GetString(scope.Mask(bytes, reach, check) ?? bytes)
            : Old.Mask(detail, reach, check);

    private byte[]? Redact(in JournalRecord record, EventData result)
    {
        var id = record.Command.Id;
        var reach = scope.Plan.HasCommand(id.Value) ? Reach.All : Reach.Long;
        if (scope.Mask(result.Data.Span, reach, CopyCheck.None) is null)
            return null;
        var streams = WrittenStreams(record);
        var isOwn = reach == Reach.All || streams.Exists(scope.Plan.Streams.Contains)
            || (record.Step == TransactionStep.Decided && scope.Commands.IsRelated(id));
        if (!isOwn && HasEventWithValue(record))
            return null; // it changes when that event is redacted
        var check = scope.CheckOf(isOwn ? CopyPlace.Message : CopyPlace.Unrelated, streams, id.Value);
        var masked = Mask(result, isOwn || streams.Count == 0 ? reach : Reach.Distinctive, check);
        if (check.HasDoubts)
            scope.Findings?.Doubts(Place.Result, id.ToString());
        return masked;
    }

    /// <summary>A word stays if a retry could not read the result without it, as with the name of an enum's member or a derived type.
    /// </summary>
    private byte[]? Mask(EventData result, Reach reach, CopyCheck check)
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
            result.Data.Span, token => Old.ReplacementOf(token, reach, check) is { } json && isWanted(token) ? json : null);

        bool IsReadable(byte[]? changed) =>
            scope.Model.CanRead(result with { Data = scope.Encrypted.Open(changed ?? result.Data.ToArray()) });
    }

    private static List<string> NamedStreams(in JournalRecord record) =>
    [
        .. Encoding.UTF8.GetString(RejectionHeaders.StreamsIn(record))
            .Split((char)RejectionHeaders.Separator, StringSplitOptions.RemoveEmptyEntries),
    ];

    private static List<string> WrittenStreams(in JournalRecord record)
    {
        var streams = new List<string>();
        for (var groups = record.Groups; groups.Left > 0;)
            streams.Add(Encoding.UTF8.GetString(groups.Next().Stream));
        return streams;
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
