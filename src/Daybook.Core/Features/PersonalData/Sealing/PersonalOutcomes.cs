using System.Buffers;
using System.Text;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Keeps personal data out of the record of a command's outcome. The marked members of a result are encrypted like those of an event. A
/// result without marks and the detail of a rejection are encrypted as a whole if they quote text that may be personal.
/// </summary>
internal static class PersonalOutcomes
{
    /// <inheritdoc cref="IValueTransform.SealOutcome"/>
    public static object? Seal(PersonalEvents personal, in DecidedCommand decided)
    {
        var (decision, first) = (decided.Decision, decided.Targets[0]);
        var result = decision.IsRejected ? null : decided.Result;
        if (personal.Values is not { } values || (result is null && decision.Detail is null))
            return null;
        var events = SealedEvents(decided.Events).ToArray();
        var json = result?.Data ?? JsonTexts.Quote(decision.Detail!);
        var texts = JsonTexts.In(json.Span);
        var isWhole = result is { } declared && values.Wholes.Contains(declared.Type);
        var isMarked = result is not null && decision.Result is { } value && values.Has(value.GetType());
        // A result of an order may quote its customer, who is the one that gets forgotten.
        var quoted = (isWhole || isMarked) && events.Length == 0 && !first.Model.HoldsPersonalData
            ? QuotedAggregate(texts, decided.Targets, decided.States) : null;
        var subject = quoted ?? SubjectOf(events, first.Stream);
        if (isMarked && !isWhole)
            return result!.Value with { Data = values.Seal(decision.Result!, json, subject) };
        var isPersonal = isWhole
            || JsonTexts.Quotes(texts, values.TextsOf(decided.Command).Concat(events.SelectMany(personal.TextsOf)));
        if ((isPersonal ? subject : QuotedAggregate(texts, decided.Targets, decided.States)) is not { } about)
            return null;
        // The state of a forgotten subject has no personal data left, so a quote from it can stay readable.
        if ((values.SealWhole(json.Span, about) ?? (isPersonal ? PersonalValues.ErasedWhole : null)) is not { } stored)
            return null;
        return result is { } whole ? whole with { Data = stored } : Encoding.UTF8.GetString(stored);
    }

    /// <summary>The events with encrypted members, among events in the form in which they are written.</summary>
    public static IEnumerable<EventData> SealedEvents(IEnumerable<object> events) =>
        events.Select(e => (e as TaggedEvent)?.Event ?? e).OfType<EventData>().Where(e => SealedBody.Is(e.Data.Span));

    /// <summary>Whom a value without a <see cref="DataSubjectAttribute"/> is about: its aggregate, unless the events of the same decision
    /// have personal data about others only.</summary>
    public static StreamId SubjectOf(IEnumerable<EventData> sealedEvents, StreamId aggregate)
    {
        var subjects = sealedEvents.SelectMany(e => SealedBody.Read(e.Data.Span, out _)).Select(found => found.Subject).ToList();
        return subjects.Count == 0 || subjects.Contains(aggregate.Value) ? aggregate : new StreamId(subjects[0]);
    }

    private static StreamId? QuotedAggregate(List<string> texts, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        for (var i = 0; i < targets.Length && texts.Count > 0; i++)
        {
            if (targets[i].Model.HoldsPersonalData && states[i].State is { } state && JsonTexts.Quotes(texts, TextsOf(targets[i], state)))
                return targets[i].Stream;
        }
        return null;
    }

    private static List<string> TextsOf(Target target, object kept)
    {
        try
        {
            var json = new ArrayBufferWriter<byte>();
            target.Model.Form.Write(kept, json);
            return JsonTexts.In(json.WrittenSpan);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return []; // such states are never stored, so they need not be serializable
        }
    }
}
