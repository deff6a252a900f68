using Daybook.Core.Model;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>The data subjects whose personal data a handler could see, and so may have put into its outcome in any form.</summary>
internal sealed class SeenSubjects
{
    /// <summary>The most subjects of one outcome. Its record names each of them.</summary>
    public const int Most = 1000;

    private readonly List<string> _inStates = [];

    public SeenSubjects(PersonalEvents personal, in DecidedCommand decided)
    {
        for (var i = 0; i < decided.Targets.Length; i++)
        {
            if (decided.Targets[i] is { Model.HoldsPersonalData: true } target && decided.States[i].State is { } state)
                _inStates.AddRange(personal.States.Of(target, state));
        }
        var (events, first) = (PersonalOutcomes.SealedEvents(decided.Events).ToArray(), decided.Targets[0].Stream);

        // A result of an order may show its customer, who is the one that gets forgotten.
        Default = events.Length == 0 && _inStates.Count > 0 && !decided.Targets[0].Model.HoldsPersonalData
            ? new StreamId(_inStates[0])
            : PersonalOutcomes.SubjectOf(events, first);
        InValues =
        [
            .. personal.Values!.SubjectsOf(decided.Command, Default),
            .. events.SelectMany(e => SealedBody.Read(e.Data.Span, out _)).Select(part => part.Subject),
            .. personal.Values.PreparedSubjectsOf(decided.Command, decided.Options, Default),
        ];
    }

    /// <summary>The subject of a marked member without a <see cref="DataSubjectAttribute"/>.</summary>
    public StreamId Default { get; }

    /// <summary>The subjects of marked members: those of the command, its events and its prepared value.</summary>
    public List<string> InValues { get; }

    public IEnumerable<string> All => InValues.Union(_inStates);

    /// <summary>The keys of some of the subjects. A state has nothing left of a forgotten subject, but a command may.</summary>
    /// <returns>Null if the outcome cannot be protected, and must not be recorded.</returns>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    public List<SubjectKey>? KeysOf(List<string> subjects, PersonalValues values)
    {
        if (subjects.Count > Most || _inStates.Distinct().Skip(Most).Any())
            return null;
        var keys = values.KeysToWrite(subjects);
        return keys.Exists(key => key.ForgottenAt is not null && InValues.Contains(key.Subject))
            ? null
            : keys.FindAll(key => key.ForgottenAt is null);
    }
}
