using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Core.Serialization;

namespace Daybook.Core.Features;

/// <summary>Validates <see cref="PersonalDataAttribute"/> on events and states. A mark that would not protect its member throws
/// <see cref="ErrorCode.InvalidArgument"/>, with a message that names the member and the fix.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class PersonalMarks(IEventSerializer serializer)
{
    private readonly JsonSerializerOptions? _json = (serializer as JsonEventSerializer)?.Options;

    public static bool IsNullable(PropertyInfo property) =>
        new NullabilityInfoContext().Create(property).ReadState != NullabilityState.NotNull;

    public void CheckState(Type state) => NestedMarks.Check(state, state, _json,
        "of a state: the attribute has no effect there. Mark the event member that the value comes from");

    /// <returns>Whether the event has marked members.</returns>
    public bool CheckEvent(Type type)
    {
        var marked = PropertyMarks.In<PersonalDataAttribute>(type).ToArray();
        foreach (var other in type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Except(marked.Select(mark => mark.Property)))
            NestedMarks.Check(type, other.PropertyType, _json,
                "inside a member of an event; only members of the event itself are encrypted. Mark the whole member");
        if (marked.Length == 0)
            return false;
        if (_json is null)
            throw Wrong(marked[0].Property,
                $"needs the JSON codec, and the book uses '{serializer.GetType()}'. Encrypt the member there, or keep the default");
        PropertyInfo[] subjects = [.. PropertyMarks.In<DataSubjectAttribute>(type).Select(mark => mark.Property)];
        if (subjects.Length == 0 && TagInspector.Of(type).Any())
            throw Wrong(marked[0].Property,
                "is in an event that several aggregates share by [Tag]; mark the property that names the person with [DataSubject]");
        foreach (var (property, marks) in marked)
        {
            if (subjects.Contains(property))
                throw Wrong(property,
                    "is also the [DataSubject], which must stay readable; use an id that reveals nothing about the person as the subject");
            if (PersonalCompiler.NameOf(property, _json.GetTypeInfo(type)) is null)
                continue;
            CheckSubject(property, marks[0].Subject, subjects);
            CheckReplacement(property, marks[0].Replacement);
        }
        return true;
    }

    private static void CheckSubject(PropertyInfo property, string? name, PropertyInfo[] subjects)
    {
        if (name is not null && !Array.Exists(subjects, subject => subject.Name == name))
            throw Wrong(property, $"names the subject '{name}', which is not a property marked with [DataSubject]");
        if (name is null && subjects.Length > 1)
            throw Wrong(property,
                $"could belong to any of {subjects.Length} people; write [PersonalData(Subject = nameof({subjects[0].Name}))], or "
                    + "name another subject");
    }

    private void CheckReplacement(PropertyInfo property, object? replacement)
    {
        if (replacement is null && !IsNullable(property))
            throw Wrong(property,
                "cannot be null once it is erased; make it nullable, or give it another value: [PersonalData(Replacement = …)]");
        if (replacement is null)
            return;
        var json = JsonSerializer.Serialize(replacement, replacement.GetType(), _json);
        try
        {
            _ = JsonSerializer.Deserialize(json, property.PropertyType, _json) ?? throw new JsonException("It is null.");
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            throw Wrong(property, $"has a replacement that is not a valid '{property.PropertyType}': {json}");
        }
    }

    private static DaybookException Wrong(PropertyInfo property, string what) =>
        new(ErrorCode.InvalidArgument, $"[PersonalData] cannot protect '{property.DeclaringType}.{property.Name}': it {what}.");
}
