using System.Text;
using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>
/// Keeps personal data out of the record of a command's outcome. The marked members of a result are encrypted like those of an event. Any
/// other text is encrypted for all <see cref="SeenSubjects"/>, whatever it says, so that forgetting one of them erases it.
/// </summary>
internal static class PersonalOutcomes
{
    /// <inheritdoc cref="IValueTransform.SealOutcome"/>
    public static object? Seal(PersonalEvents personal, in DecidedCommand decided)
    {
        if (personal.Values is null)
            return null;
        if (!decided.Decision.IsRejected)
        {
            return decided.Result is { } result && SealResult(personal, decided, result) is { } stored
                ? result with { Data = stored }
                : null;
        }
        return decided.Decision.Detail is { Length: > 0 } detail
            && SealWhole(personal, decided, new(personal, decided), JsonTexts.Quote(detail)) is { } encrypted
            ? Encoding.UTF8.GetString(encrypted)
            : null;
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

    /// <returns>Null if the result can stay readable.</returns>
    private static byte[]? SealResult(PersonalEvents personal, in DecidedCommand decided, EventData result)
    {
        var values = personal.Values!;
        var isWhole = values.Wholes.Contains(result.Type);
        if (!isWhole && decided.Decision.Result is { } value && values.Has(value.GetType()))
            return SealMarked(personal, decided, value, result);
        if (!isWhole && !HasText(values, decided, result))
            return null;
        var seen = new SeenSubjects(personal, decided);
        if (isWhole)
            seen.InValues.Insert(0, seen.Default.Value);
        return SealWhole(personal, decided, seen, result.Data.Span);
    }

    /// <summary>Encrypts the marked members, and the whole result if that is not enough: it has unmarked text, or the
    /// handler could see somebody else's data.</summary>
    private static byte[] SealMarked(PersonalEvents personal, in DecidedCommand decided, object value, EventData result)
    {
        var (values, seen) = (personal.Values!, new SeenSubjects(personal, decided));
        var stored = values.Seal(value, result.Data, seen.Default);
        var own = values.SubjectsOf(value, seen.Default);
        return KeysOf(personal, decided, seen, HasText(values, decided, result) ? seen.All.Union(own) : seen.All.Except(own)) switch
        {
            null => PersonalValues.ErasedWhole,
            [] => stored,
            var keys => SharedValue.Encrypt(keys, stored),
        };
    }

    /// <returns>Null if the value can stay readable.</returns>
    private static byte[]? SealWhole(PersonalEvents personal, in DecidedCommand decided, SeenSubjects seen, ReadOnlySpan<byte> json) =>
        KeysOf(personal, decided, seen, seen.All) switch
        {
            null => PersonalValues.ErasedWhole,
            [] => null,
            { Count: > 1 } keys => SharedValue.Encrypt(keys, json),
            var keys => personal.Values!.SealWhole(json, new StreamId(keys[0].Subject)) ?? PersonalValues.ErasedWhole,
        };

    private static List<SubjectKey>? KeysOf(
        PersonalEvents personal, in DecidedCommand decided, SeenSubjects seen, IEnumerable<string> subjects)
    {
        List<string> all = [.. subjects];
        if (all.Count > SeenSubjects.Most / 2)
            personal.Keys!.OnManySubjects?.Invoke(decided.Targets[0].Model.Category);
        return seen.KeysOf(all, personal.Values!);
    }

    /// <summary>Whether a result has unmarked text. The keys of the command's aggregates are stored in plain text anyway.</summary>
    private static bool HasText(PersonalValues values, in DecidedCommand decided, EventData result)
    {
        if (values.WithFreeNames.Contains(result.Type))
            return true;
        var marked = values.MarksOf(decided.Decision.Result);
        for (var reader = new Utf8JsonReader(result.Data.Span); reader.Read();)
        {
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 } && marked?.MemberAt(ref reader) is not null)
                reader.Skip();
            else if (reader is { TokenType: JsonTokenType.String, ValueSpan.IsEmpty: false } && !IsKey(ref reader, decided.Targets))
                return true;
        }
        return false;
    }

    private static bool IsKey(ref Utf8JsonReader reader, ReadOnlySpan<Target> targets)
    {
        foreach (var target in targets)
        {
            if (reader.ValueTextEquals(target.Key))
                return true;
        }
        return false;
    }
}
