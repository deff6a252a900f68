using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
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

    /// <summary>The subjects whose marked members an upcast fills from an event of a type without marks. A constant of the upcast does
    /// not count.</summary>
    public static string[] BehindUpcast(EventCodec codec, RecordedEvent recorded)
    {
        if (recorded.ContentType is not null || codec.TypeOf(new EventData(recorded.Type, default)) is not { } stored
            || !codec.IsUpcast(stored) || codec.Personal.Types.Any(each => each.Type == stored)
            || !codec.Registered.VersionsOf(stored).Any(version => codec.Personal.Types.Any(each => each.Type == version)))
            return [];
        try
        {
            var body = codec.Read(recorded);
            if (codec.Personal.Types.FirstOrDefault(each => each.Type == body.GetType()) is not { } type)
                return [];
            var json = new ArrayBufferWriter<byte>();
            codec.Serializer.Serialize(body, json);
            var old = JsonTexts.In(recorded.Data.Span, withNumbers: true);
            return
            [
                .. from value in JsonElement.Parse(json.WrittenSpan).EnumerateObject()
                   from member in type.Members
                   where member.Name.Equals(value.Name, StringComparison.OrdinalIgnoreCase)
                   where JsonTexts.In(JsonMarshal.GetRawUtf8Value(value.Value), withNumbers: true).Exists(text => Overlaps(text, old))
                   select type.Subjects[member.Subject] is null
                       ? recorded.Stream.Value
                       : MemberCipher.SubjectOf(type, member.Subject, body, recorded.Stream),
            ];
        }
        catch (DaybookException)
        {
            return [recorded.Stream.Value]; // it cannot be read, or names nobody
        }
    }

    private static bool Overlaps(string text, List<string> others) => others.Exists(other =>
        text.Contains(other, StringComparison.OrdinalIgnoreCase) || other.Contains(text, StringComparison.OrdinalIgnoreCase));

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
