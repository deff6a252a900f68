using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The personal text of one data subject that an outcome quotes.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Texts">The text.</param>
/// <param name="IsFromState">Whether it is from a state, which does not show which of its members are personal.</param>
internal sealed record Quote(string Subject, List<string> Texts, bool IsFromState);

/// <summary>Finds the data subjects whom the outcome of a command quotes.</summary>
internal static class QuotedSubjects
{
    /// <summary>Those whose text is in the marked members of the command, its prepared value or its events.</summary>
    /// <param name="texts">The text of the outcome.</param>
    /// <param name="personal">The book's personal data.</param>
    /// <param name="decided">The command.</param>
    /// <param name="events">Its encrypted events.</param>
    /// <param name="subject">Whom the command is about if it has no <see cref="DataSubjectAttribute"/>.</param>
    public static List<Quote> InMarked(
        List<string> texts, PersonalEvents personal, in DecidedCommand decided, EventData[] events, StreamId subject) =>
        Among(texts, personal.Values!.SubjectTextsOf(decided.Command, subject).Concat(events.SelectMany(personal.SubjectTextsOf))
            .Concat(personal.Values.PreparedTextsOf(decided.Command, decided.Options, subject)), isState: false);

    /// <summary>Those whose text is in the states that the command was decided on. A quote of only an aggregate's key has no
    /// text.</summary>
    public static List<Quote> InStates(List<string> texts, PersonalEvents personal, in DecidedCommand decided)
    {
        var quotes = new List<Quote>();
        for (var i = 0; i < decided.Targets.Length && texts.Count > 0; i++)
        {
            if (decided.Targets[i] is { Model.HoldsPersonalData: true } target && decided.States[i].State is { } state)
                quotes.AddRange(InState(texts, personal, target, state));
        }
        return quotes;
    }

    /// <summary>A text belongs to the subject that its event named, or else to the aggregate.</summary>
    private static List<Quote> InState(List<string> texts, PersonalEvents personal, Target target, object state)
    {
        var quoted = StateSubjects.TextsOf(target.Model, state).FindAll(text => JsonTexts.Quotes(texts, [text]));
        var quotes = Among(texts, personal.States.Of(state), isState: true);
        var key = target.Key.ToString();
        quoted.RemoveAll(text => quotes.Exists(quote => quote.Texts.Contains(text)));
        if (quoted.Count > 0 && (quotes.Count == 0 || quoted.Exists(text => text != key)))
            quotes.Add(new Quote(target.Stream.Value, quoted.FindAll(text => text != key), IsFromState: true));
        return quotes;
    }

    public static List<Quote> Among(List<string> texts, IEnumerable<(string Subject, string Text)> personal, bool isState) =>
    [
        .. personal.Where(each => JsonTexts.Quotes(texts, [each.Text])).GroupBy(each => each.Subject, each => each.Text)
            .Select(subject => new Quote(subject.Key, [.. subject], isState)),
    ];
}
