using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds the personal data of a stored event that erasing its subject's key leaves readable. It needs no keys.</summary>
internal static class ExposedValues
{
    /// <returns>Each plain member by its name in JSON, and a null member for a subject whose data is encrypted for the event's stream.
    /// </returns>
    public static List<(string Subject, string? Member)> In(EventCodec codec, RecordedEvent recorded)
    {
        if (codec.Personal.Types.FirstOrDefault(each => each.Name == recorded.Type) is not { } type)
            return [];
        var plain = PlainValues.In(codec.Personal, recorded);
        var isForStream = type.HasIndirectSubject && SealedBody.IsAbout(recorded.Stream.Value, recorded.Data.Span);
        if (plain.Length == 0 && !isForStream)
            return [];
        var subjects = SubjectsOf(codec, type, recorded);
        List<(string, string?)> exposed =
        [
            .. from name in plain
               let member = Array.Find(type.Members, each => each.Name.Equals(name, StringComparison.OrdinalIgnoreCase))!
               select (subjects[member.Subject], (string?)name),
        ];
        if (isForStream && !subjects.Contains(recorded.Stream.Value))
            exposed.AddRange(subjects.Distinct().Select(subject => (subject, (string?)null)));
        return exposed;
    }

    /// <summary>An event that names nobody, or cannot be read, belongs to its aggregate.</summary>
    private static string[] SubjectsOf(EventCodec codec, PersonalType type, RecordedEvent recorded) =>
        [.. type.Subjects.Select((read, index) =>
        {
            try
            {
                var body = SealedBody.Is(recorded.Data.Span) ? MemberCipher.Erase(type, recorded.Data.Span) : recorded.Data.Span;
                return read is null ? recorded.Stream.Value
                    : MemberCipher.SubjectOf(type, index, codec.Deserialize(type.Type, body), recorded.Stream);
            }
            catch (DaybookException)
            {
                return recorded.Stream.Value;
            }
        })];
}
