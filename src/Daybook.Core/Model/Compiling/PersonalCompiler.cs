using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Features;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>Finds the members of event types that are marked as personal (<see cref="PersonalDataAttribute"/>),
/// and refuses marks that would not protect them.</summary>
/// <param name="serializer">The serializer of the book.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class PersonalCompiler(IEventSerializer serializer)
{
    private readonly JsonSerializerOptions? _json = (serializer as JsonEventSerializer)?.Options;
    private readonly NullabilityInfoContext _nullability = new();

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the member and the cure.</exception>
    public PersonalType[] Compile(IEnumerable<KeyValuePair<string, Type>> events, IEnumerable<Type> states)
    {
        foreach (var state in states)
            NestedMarks.Check(state, state, _json,
                "of a state: it protects nothing there. Mark the member of the event that the state has it from");
        return [.. events.Select(e => Compile(e.Key, e.Value)).OfType<PersonalType>()];
    }

    private PersonalType? Compile(string name, Type type)
    {
        var marked = PropertyMarks.In<PersonalDataAttribute>(type).ToArray();
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Except(marked.Select(mark => mark.Property)))
            NestedMarks.Check(type, property.PropertyType, _json,
                "inside of a member of an event; only members of the event itself are encrypted. Mark the whole member");
        if (marked.Length == 0)
            return null;
        if (_json is null)
            throw Wrong(marked[0].Property,
                $"needs the JSON codec, and the book uses '{serializer.GetType()}'. Encrypt the member there, or keep the default");
        var subjects = PropertyMarks.In<DataSubjectAttribute>(type).Select(mark => (mark.Property, mark.Marks[0].Category)).ToArray();
        if (subjects.Length == 0 && TagInspector.Of(type).Any())
            throw Wrong(marked[0].Property,
                "is in an event that several aggregates share by [Tag]; mark the property that names the person with [DataSubject]");
        var info = _json.GetTypeInfo(type);
        var members = marked.Select(mark => MemberOf(mark.Property, mark.Marks[0], info, [.. subjects.Select(subject => subject.Property)]))
            .OfType<PersonalMember>();
        var readers = subjects.Select(subject => ReaderOf(type, subject.Property, subject.Category));
        return new PersonalType(type, name, [.. members], subjects.Length == 0 ? [null] : [.. readers]);
    }

    private PersonalMember? MemberOf(PropertyInfo property, PersonalDataAttribute mark, JsonTypeInfo info, PropertyInfo[] subjects)
    {
        if (subjects.Contains(property))
            throw Wrong(property,
                "is the [DataSubject], too, which must stay readable; let an id that reveals nothing about the person name it");
        if (NameOf(property, info) is not { } stored)
            return null;
        var subject = mark.Subject is null ? 0 : Array.FindIndex(subjects, subject => subject.Name == mark.Subject);
        if (subject < 0)
            throw Wrong(property, $"names the subject '{mark.Subject}', which is no property with [DataSubject]");
        if (mark.Subject is null && subjects.Length > 1)
            throw Wrong(property,
                $"is about one of {subjects.Length} people; write [PersonalData(Subject = nameof({subjects[0].Name}))], or the other");
        var erased = $"\"{JsonEncodedText.Encode(stored)}\":{ReplacementOf(property, mark.Replacement)}";
        return new PersonalMember(stored, Encoding.UTF8.GetBytes(erased), subject);
    }

    /// <summary>The name of a property in JSON; null if JSON leaves it out.</summary>
    public static string? NameOf(PropertyInfo property, JsonTypeInfo info) => info.Properties.FirstOrDefault(stored =>
        string.Equals((stored.AttributeProvider as MemberInfo)?.Name ?? stored.Name, property.Name, StringComparison.OrdinalIgnoreCase))
        is { Get: not null } found ? found.Name : null;

    private string ReplacementOf(PropertyInfo property, object? replacement)
    {
        if (replacement is null)
            return _nullability.Create(property).ReadState != NullabilityState.NotNull ? "null" : throw Wrong(property,
                "cannot be null once it is erased; make it nullable, or give it another value: [PersonalData(Replacement = …)]");
        var json = JsonSerializer.Serialize(replacement, replacement.GetType(), _json);
        try
        {
            return JsonSerializer.Deserialize(json, property.PropertyType, _json) is not null ? json
                : throw new JsonException("It is null.");
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            throw Wrong(property, $"has a replacement that is no '{property.PropertyType}': {json}");
        }
    }

    /// <summary>Reads the name of the subject from its property.</summary>
    public static Func<object, string?> ReaderOf(Type type, PropertyInfo property, string? category)
    {
        KeyInspector.Check(property.PropertyType);
        category ??= AggregateModel.KebabCase(property.Name);
        var @event = Expression.Parameter(typeof(object));
        var value = Expression.Convert(Expression.Property(Expression.Convert(@event, type), property), typeof(object));
        var read = Expression.Lambda<Func<object, object?>>(value, @event).Compile();
        return e => read(e) is { } key ? StreamId.For(category, KeyText.Of(key)).Value : null;
    }

    private static DaybookException Wrong(PropertyInfo property, string what) =>
        new(ErrorCode.InvalidArgument, $"[PersonalData] cannot protect '{property.DeclaringType}.{property.Name}': it {what}.");
}
