using System.Text;
using Daybook.Coordination;
using Daybook.Core.Model;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>
/// Keeps personal data out of the record of a command's outcome. The marked members of a result are encrypted like those of an event. A
/// result without marks and the detail of a rejection are encrypted as a whole if they quote text that may be personal, so that
/// forgetting anybody whom they quote erases them.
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
        var inStates = QuotedSubjects.InStates(texts, personal, decided);
        // A result of an order may quote its customer, who is the one that gets forgotten.
        var subject = (isWhole || isMarked) && events.Length == 0 && !first.Model.HoldsPersonalData && inStates is [var quoted, ..]
            ? new StreamId(quoted.Subject)
            : SubjectOf(events, first.Stream);
        List<Quote> quotes = [.. QuotedSubjects.InMarked(texts, personal, decided, events, subject), .. inStates];
        if (isWhole)
            quotes.Insert(0, new Quote(subject.Value, [], IsFromState: false));
        var canShare = decided.Level >= BookLevels.V04;
        if (isMarked && !isWhole)
            return result!.Value with { Data = SealMarked(values, decision.Result!, json, subject, canShare ? quotes : null) };
        if (SealWhole(values, json.Span, quotes, canShare, isDetail: result is null) is not { } stored)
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

    /// <summary>Encrypts the marked members, and then the whole result if those would not erase all that it quotes: a marked member has
    /// the text of somebody else, or an unmarked one has marked text.</summary>
    /// <remarks>Below level 0.4.0 there are no quotes, and only the members are encrypted.</remarks>
    private static byte[] SealMarked(PersonalValues values, object result, ReadOnlyMemory<byte> json, StreamId subject, List<Quote>? quotes)
    {
        var stored = values.Seal(result, json, subject);
        if (quotes is null)
            return stored;
        var (marked, unmarked) = (values.SubjectTextsOf(result, subject), JsonTexts.In(json.Span));
        marked.ForEach(each => unmarked.Remove(each.Text));
        var others = quotes.FindAll(quote => quote.Texts.Exists(text =>
            marked.Exists(each => JsonTexts.Quotes([each.Text], [text]) && !IsOf(each.Subject, text))
            || (!quote.IsFromState && JsonTexts.Quotes(unmarked, [text]))));
        others.AddRange(QuotedSubjects.Among(unmarked, marked, isState: true));
        return KeysOf(values, others) switch
        {
            null => PersonalValues.ErasedWhole,
            [] => stored,
            var keys => SharedValue.Encrypt(keys, stored),
        };

        bool IsOf(string owner, string text) => quotes.Exists(quote => quote.Subject == owner && quote.Texts.Contains(text));
    }

    /// <summary>Below level 0.4.0 a value has one subject. A detail then has asterisks for the text of the others.</summary>
    /// <returns>Null if the value can stay readable.</returns>
    private static byte[]? SealWhole(PersonalValues values, ReadOnlySpan<byte> json, List<Quote> quotes, bool canShare, bool isDetail)
    {
        var named = quotes.FindAll(quote => !quote.IsFromState || quote.Texts.Count > 0);
        if (KeysOf(values, named.Count > 0 ? named : [.. quotes.Take(1)]) is not { } keys)
            return PersonalValues.ErasedWhole;
        if (keys.Count == 0)
            return null;
        if (keys.Count > 1 && canShare)
            return SharedValue.Encrypt(keys, json);
        var others = named.Where(quote => keys.Skip(1).Any(key => key.Subject == quote.Subject)).SelectMany(quote => quote.Texts);
        return values.SealWhole(isDetail ? JsonTexts.Redact(json, [.. others]) : json, new StreamId(keys[0].Subject))
            ?? PersonalValues.ErasedWhole;
    }

    /// <summary>A state has no personal data of a forgotten subject left, so a quote from it needs no key.</summary>
    /// <returns>Null if marked text belongs to a forgotten subject.</returns>
    private static List<SubjectKey>? KeysOf(PersonalValues values, List<Quote> quotes)
    {
        var keys = values.KeysToWrite([.. quotes.Select(quote => quote.Subject).Distinct()]);
        return keys.Exists(key => key.ForgottenAt is not null && quotes.Exists(quote => quote.Subject == key.Subject && !quote.IsFromState))
            ? null
            : keys.FindAll(key => key.ForgottenAt is null);
    }
}
