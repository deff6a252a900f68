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
internal sealed class PersonalMarks(IEventSerializer serializer, Func<Type, bool> isShared)
{
    private readonly JsonSerializerOptions? _json = (serializer as JsonEventSerializer)?.Options;

    public static bool IsNullable(PropertyInfo property) =>
        new NullabilityInfoContext().Create(property).ReadState != NullabilityState.NotNull;

    public void CheckState(Type state) => NestedMarks.Check(state, state, _json,
        "of a state: the attribute has no effect there. Mark the event member that the value comes from");

    public static (PropertyInfo Property, DataSubjectAttribute[] Marks)[] SubjectsOf(Type type, bool directOnly) =>
        [.. PropertyMarks.In<DataSubjectAttribute>(type, directOnly)];

    /// <summary>Checks that the unmarked members of an event have no direct mark inside.</summary>
    public void CheckMembers(Type type)
    {
        var marked = PropertyMarks.In<PersonalDataAttribute>(type).Select(mark => mark.Property);
        foreach (var other in type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Except(marked))
            NestedMarks.Check(type, other.PropertyType, _json,
                "inside a member of an event; only members of the event itself are encrypted. Mark the whole member");
    }

    /// <returns>Whether the event has marks.</returns>
    public bool CheckEvent(Type type, bool directOnly)
    {
        var marked = PropertyMarks.In<PersonalDataAttribute>(type, directOnly).ToArray();
        var first = marked.Length > 0 ? $"{marked[0].Property.DeclaringType}.{marked[0].Property.Name}"
            : PropertyMarks.ByName<PersonalDataAttribute>(type).Select(mark => $"{type}.{mark.Name}").FirstOrDefault(_ => !directOnly);
        if (first is null)
            return false;
        if (_json is null)
            throw Wrong(first,
                $"needs the JSON codec, and the book uses '{serializer.GetType()}'. Encrypt the member there, or keep the default");
        var subjects = Array.ConvertAll(SubjectsOf(type, directOnly), subject => subject.Property);
        if (subjects.Length == 0 && isShared(type))
            throw Wrong(first,
                "is in an event that several aggregates share by [Tag]; mark the property that names the person with [DataSubject]");
        foreach (var (property, marks) in marked)
            CheckMember(type, property, marks[0], subjects);
        return true;
    }

    private void CheckMember(Type type, PropertyInfo property, PersonalDataAttribute mark, PropertyInfo[] subjects)
    {
        if (subjects.Contains(property))
            throw Wrong(property,
                "is also the [DataSubject], which must stay readable; use an id that reveals nothing about the person as the subject");
        if (PersonalCompiler.StoredAs(property, _json!.GetTypeInfo(type)) is null)
            return;
        CheckSubject(property, mark.Subject, subjects);
        if (mark.Replacement is not null || PropertyMarks.Direct<PersonalDataAttribute>(property).Any())
            CheckReplacement(property, mark.Replacement);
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

    private static DaybookException Wrong(PropertyInfo property, string what) => Wrong($"{property.DeclaringType}.{property.Name}", what);

    private static DaybookException Wrong(string member, string what) =>
        new(ErrorCode.InvalidArgument, $"[PersonalData] cannot protect '{member}': it {what}.");
}
