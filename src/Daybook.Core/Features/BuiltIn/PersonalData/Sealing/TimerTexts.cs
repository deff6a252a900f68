using System.Runtime.InteropServices;
using System.Text.Json;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Decides whose key encrypts an unmarked member of a timer's command. A handler that could see personal data may have put it
/// into any text, in any form. The member belongs to the subject whose text it repeats, or else to the first that was seen.</summary>
internal sealed class TimerTexts
{
    private readonly List<(string Subject, List<string> Texts)> _seen = [];
    private readonly HashSet<string> _plain = new(StringComparer.Ordinal);
    private readonly PersonalValues _values;

    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    public TimerTexts(PersonalEvents personal, IEventSerializer serializer, in DecidedCommand decided)
    {
        _values = personal.Values!;
        foreach (var stored in PersonalOutcomes.SealedEvents(decided.Events))
        {
            foreach (var part in SealedPart.In(stored.Type, stored.Data.Span))
                _seen.Add((part.Subject, personal.TextsOf(part, withNumbers: false)));
        }
        var subjects = new SeenSubjects(personal, decided);
        foreach (var subject in _values.SubjectsOf(decided.Command, subjects.Default))
            _seen.Add((subject, _values.TextsOf(decided.Command)));
        foreach (var subject in _values.PreparedSubjectsOf(decided.Command, decided.Options, subjects.Default))
            _seen.Add((subject, _values.PreparedTextsOf(decided.Command!, decided.Options)));
        for (var i = 0; i < decided.Targets.Length; i++)
        {
            var target = decided.Targets[i];
            _plain.Add(target.Key.ToString());
            // The first subject may be the aggregate itself, of whom nothing is left once it is forgotten.
            if (target.Model.HoldsPersonalData && decided.States[i].State is { } state
                && FirstLiving(personal.States.Of(target, state).Take(2)) is { } subject)
                _seen.Add((subject, SeenTexts.InState(serializer, target, state)));
        }
    }

    /// <returns>Null if the member can stay readable: it has no text but the keys of the decision's aggregates, or nobody was seen.
    /// </returns>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    public string? SubjectOf(JsonElement member)
    {
        var texts = JsonTexts.In(JsonMarshal.GetRawUtf8Value(member)).FindAll(text => !_plain.Contains(text));
        if (texts.Count == 0)
            return null;
        var repeated =
            from each in _seen
            from seen in each.Texts
            where texts.Exists(text => text.Contains(seen, StringComparison.OrdinalIgnoreCase))
            orderby seen.Length descending
            select each.Subject;
        return repeated.FirstOrDefault() ?? FirstLiving(_seen.Select(each => each.Subject).Distinct());
    }

    private string? FirstLiving(IEnumerable<string> subjects) =>
        _values.KeysToWrite([.. subjects]).Find(key => key.ForgottenAt is null)?.Subject;
}
