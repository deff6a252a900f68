using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Searches a record, as the redaction leaves it, for old values. It knows nothing of what the editors do, so it reports whatever
/// they miss.</summary>
internal sealed class RecordSearch(RedactionScope scope)
{
    private readonly CommandRedaction _timers = new(scope);

    private OldValues Old => scope.Plan.Old;

    public void Search(in JournalRecord record, Findings findings)
    {
        if (record.IsSnapshot)
        {
            // StateEffect covers the states of the plan's streams.
            var snapshot = record.Snapshot;
            if (!scope.Has(snapshot.Stream) && scope.Covers(RecordDecoder.StreamOf(snapshot.Stream)) && Has(snapshot.State))
                findings.Remains(Place.State, Encoding.UTF8.GetString(snapshot.Stream));
        }
        else if (scope.Covers(record))
        {
            var isInHeader = HasInHeader(record);
            SearchOutcome(record, isInHeader, findings);
            for (var groups = record.Groups; groups.Left > 0;)
                SearchEvents(groups.Next(), isInHeader, findings);
        }
    }

    private void SearchOutcome(in JournalRecord record, bool isInHeader, Findings findings)
    {
        if (record.Command.Result() is { } result && Has(result.Data.Span))
            findings.Remains(Place.Result, record.Command.Id.ToString());
        if (record.IsFailure && HasInFailure(record.Outcome(default)))
            findings.Remains(Place.Rejection, record.Command.Id.ToString());
        if (isInHeader && record.Groups.Left == 0)
            findings.Remains(Place.Command, record.Command.Id.ToString());
    }

    private void SearchEvents(EventGroup group, bool isInHeader, Findings findings)
    {
        var (stream, isClaim) = (Encoding.UTF8.GetString(group.Stream), false);
        var events = new RecordDecoder(group.Events);
        for (var version = group.FirstVersion; version <= group.LastVersion; version++)
        {
            if (isInHeader)
                findings.Remains(Place.Metadata, stream, version);
            if (group.HasExpired)
                continue;
            var stored = StoredEvent.Read(ref events);
            var type = TypeNames.Of(stored.Type);
            isClaim |= EngineEvents.Has(type) && !EngineEvents.OfTimers.Contains(type);
            if (PlaceIn(type, group.Events.Slice(stored.BodyStart, stored.BodyLength)) is { } place)
                findings.Remains(place, stream, version);
        }
        if (!isClaim && Old.AreIn(stream)) // StateEffect reports the claims of unique values
            findings.Remains(Place.Name, stream);
    }

    private Place? PlaceIn(string type, ReadOnlySpan<byte> body)
    {
        if (EngineEvents.OfTimers.Contains(type))
            return HasInPlain(body) || Has(_timers.CommandIn(type, body)) ? Place.Timer : null;
        return HasInPlain(body) ? Place.Event : SealedBody.Is(body) && Has(body, type) ? Place.PersonalData : null;
    }

    private bool HasInFailure(Outcome outcome) => outcome switch
    {
        Outcome.Rejected rejected => Old.AreIn(rejected.Reason) || Has(Encoding.UTF8.GetBytes(rejected.Detail ?? "")),
        Outcome.Conflict conflict => Old.AreIn(conflict.Stream.Value),
        _ => false,
    };

    private bool HasInHeader(in JournalRecord record)
    {
        var metadata = record.Command.Metadata();
        return Old.AreIn(metadata.CorrelationId) || Old.AreIn(metadata.CausationId) || Old.AreIn(metadata.Tenant)
            || metadata.Headers?.Any(header => Old.AreIn(header.Key) || Has(Encoding.UTF8.GetBytes(header.Value))) == true;
    }

    public bool Has(ReadOnlySpan<byte> stored, string type = PersonalValues.Name)
    {
        var isFound = HasInPlain(stored);
        if (!isFound && SealedBody.Is(stored))
            scope.Encrypted.Replace(stored, Look, type);
        return isFound;

        string? Look(JsonToken token)
        {
            isFound |= Old.AreIn(token);
            return null;
        }
    }

    /// <summary>JSON is parsed only if it has a value or an escape.</summary>
    private bool HasInPlain(ReadOnlySpan<byte> stored)
    {
        var isInText = Old.AreIn(Encoding.UTF8.GetString(stored));
        return (isInText || stored.Contains((byte)'\\')) && (JsonValues.Read(stored)?.Exists(Old.AreIn) ?? isInText);
    }
}
