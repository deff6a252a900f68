using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Describes the personal members of one type. A member that cannot be null is erased to an empty string or its default.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class PersonalTypes(JsonSerializerOptions json, ReservedKeys reserved, Action<string> warn, Action<string> refuse)
{
    /// <param name="type">An event type whose marks <see cref="PersonalMarks"/> has accepted.</param>
    /// <param name="name">Its stored name.</param>
    /// <param name="directOnly">Whether only direct marks count.</param>
    public PersonalType OfEvent(Type type, string name, bool directOnly)
    {
        var tags = PropertyMarks.In<TagAttribute>(type).Select(tagged => tagged.Property.Name)
            .Concat(type.GetCustomAttributes<TagAttribute>().SelectMany(tag => tag.Properties));
        return Of(type, name, directOnly, [], tags, isEvent: true);
    }

    /// <summary>In a command, result or prepared value, a member with a mark inside is personal as a whole.</summary>
    public PersonalType OfValue(Type type, IEnumerable<string> keys, bool directOnly)
    {
        var wholes = type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => NestedMarks.AreIn(property.PropertyType, json)).Select(property => property.Name);
        return Of(type, PersonalValues.Name, directOnly, wholes, keys, isEvent: false);
    }

    public PersonalMember MemberOf(JsonPropertyInfo stored, object? replacement, int subject) => new(
        stored.Name, Encoding.UTF8.GetBytes($"\"{JsonEncodedText.Encode(stored.Name)}\":{ErasedValueOf(stored, replacement)}"), subject);

    private static bool IsNullable(JsonPropertyInfo stored) => stored.AttributeProvider switch
    {
        PropertyInfo property => PersonalMarks.IsNullable(property),
        FieldInfo field => new NullabilityInfoContext().Create(field).ReadState != NullabilityState.NotNull,
        _ => stored.IsGetNullable,
    };

    /// <summary>Reads the name of the subject from its property.</summary>
    private static Func<object, string?> ReaderOf(Type type, PropertyInfo property, string category)
    {
        KeyInspector.Check(property.PropertyType);
        var owner = Expression.Parameter(typeof(object));
        var value = Expression.Convert(Expression.Property(Expression.Convert(owner, type), property), typeof(object));
        var read = Expression.Lambda<Func<object, object?>>(value, owner).Compile();
        return e => read(e) is { } key ? StreamId.For(category, KeyText.Of(key)).Value : null;
    }

    private PersonalType Of(Type type, string name, bool directOnly, IEnumerable<string> wholes, IEnumerable<string> keys, bool isEvent)
    {
        var direct = PropertyMarks.In<PersonalDataAttribute>(type, directOnly: true)
            .Select(each => (each.Property.Name, Mark: each.Marks[0])).ToList();
        var subjects = PersonalMarks.SubjectsOf(type, directOnly);
        var marked = (directOnly ? direct : direct.Concat(PropertyMarks.ByName<PersonalDataAttribute>(type)))
            .Select(each => (each.Name, (PersonalDataAttribute?)each.Mark))
            .Concat(wholes.Select(whole => (whole, (PersonalDataAttribute?)null)));
        var info = json.GetTypeInfo(type);
        var members = PersonalFinder.In(info, marked, keys.Concat(subjects.Select(subject => subject.Property.Name))).ConvertAll(
            found => MemberOf(info, found, Array.ConvertAll(subjects, subject => subject.Property.Name), isEvent) with
            {
                IsDirect = direct.Exists(each => each.Name == found.Stored.ClrName()),
            });
        var categories = Array.ConvertAll(subjects, each => each.Marks[0].Category ?? AggregateModel.KebabCase(each.Property.Name));
        var readers = subjects.Zip(categories, (subject, category) => ReaderOf(type, subject.Property, category));
        return new PersonalType(type, name, [.. members], subjects.Length == 0 ? [null] : [.. readers])
        {
            Reserved = reserved,
            SubjectCategories = categories,
            SubjectKeys = subjects.Select(subject => subject.Property)
                .Select(key => new KeyUse($"{type.Name}.{key.Name}", KeyForms.Of(key.PropertyType, type, key.Name))),
            HasIndirectSubject = subjects.Length > 0 && PersonalMarks.SubjectsOf(type, directOnly: true).Length == 0,
        };
    }

    private PersonalMember MemberOf(JsonTypeInfo info, FoundMember found, string[] subjects, bool isEvent)
    {
        var (stored, isRead) = (found.Stored, info.Reads(found.Stored));
        int[] about = [.. found.Marks.Select(mark => Math.Max(0, Array.IndexOf(subjects, mark?.Subject))).Distinct()];
        var replacement = found is { IsDerived: true, Marks: not [{ Replacement: string }] } || (found.IsDerived
            && stored.PropertyType != typeof(string)) ? null : found.Marks[0]?.Replacement;
        if (isEvent && isRead && replacement is null && !IsNullable(stored))
            warn($"'{info.Type}.{stored.ClrName()}' holds personal data and cannot be null, so it reads as {ErasedValueOf(stored, null)} " +
                "once its subject is forgotten. Make it nullable, or mark it with [PersonalData(Replacement = …)].");
        if (isRead && about.Length > 1)
            refuse($"'{info.Type}.{stored.ClrName()}' is computed from the personal data of several subjects, and is erased only with " +
                $"'{subjects[about[0]]}'. Make it a get-only property without an initializer.");
        return MemberOf(stored, replacement, about[0])
            with { FollowsOthers = found.FollowsOthers, IsOmitted = !isRead && about.Length > 1 };
    }

    private string ErasedValueOf(JsonPropertyInfo stored, object? replacement)
    {
        var type = stored.PropertyType;
        if (replacement is not null)
            return JsonSerializer.Serialize(replacement, replacement.GetType(), json);
        if (IsNullable(stored))
            return "null";
        if (type == typeof(string))
            return "\"\"";
        if (json.ContractOf(type)?.Kind == JsonTypeInfoKind.Enumerable)
            return "[]";
        try
        {
            return type.IsValueType ? JsonSerializer.Serialize(RuntimeHelpers.GetUninitializedObject(type), type, json) : "null";
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return "null"; // the application's converter does not accept the default
        }
    }
}
