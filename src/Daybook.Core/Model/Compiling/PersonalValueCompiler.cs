using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Features;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// Finds the personal members of commands, results and prepared values. It is more lenient than <see cref="PersonalCompiler"/> is with
/// events: a member that cannot be null is erased to an empty text or its default, and one with a mark inside is personal as a whole.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class PersonalValueCompiler
{
    /// <summary>All that a model knows about personal data, given its event types that have some.</summary>
    public static PersonalEvents Join(
        PersonalType[] events, IReadOnlyCollection<CommandBinding> commands, IEventSerializer serializer, SubjectKeyRing? keys) =>
        new(events, keys)
        {
            Values = Compile(commands, events.Length > 0, serializer, keys),
            Exposed = PersonalKeys.In(events.Select(type => type.Type), commands),
        };

    /// <returns>Null for a book that has no personal data, or cannot encrypt it.</returns>
    private static PersonalValues? Compile(
        IReadOnlyCollection<CommandBinding> commands, bool hasPersonalEvents, IEventSerializer serializer, SubjectKeyRing? keys)
    {
        if (keys is null || serializer is not JsonEventSerializer json)
            return null;
        var types = commands.SelectMany(command => new[] { command.CommandType, command.Result?.Type, PreparedFor(command) })
            .OfType<Type>().Distinct().Select(type => Compile(type, json.Options)).OfType<PersonalType>().ToArray();
        var wholes = commands.SelectMany(command => new[] { command.Result?.Type, PreparedFor(command) }).OfType<Type>()
            .Where(type => IsWhole(type, json.Options)).Select(type => type.ToString()).ToHashSet(StringComparer.Ordinal);
        if (!hasPersonalEvents && types.Length == 0 && wholes.Count == 0)
            return null;
        var prepared = commands.Where(command => command.Preparation is not null)
            .ToDictionary(command => command.CommandType, command => PreparedFor(command)!);
        var timers = commands.Select(command => WithTexts(command, Array.Find(types, one => one.Type == command.CommandType), json.Options))
            .Where(type => type.Members.Length > 0).ToDictionary(type => type.Type);
        return new PersonalValues(types, prepared, serializer, keys) { Wholes = wholes, Commands = timers };
    }

    private static bool IsWhole(Type type, JsonSerializerOptions json) =>
        NestedMarks.InfoOf(type, json) is { Kind: not JsonTypeInfoKind.Object } or { PolymorphismOptions: not null }
        && NestedMarks.AreIn(type, json);

    /// <summary>Adds the unmarked text members of a command, except those that name an aggregate or a subject.</summary>
    private static PersonalType WithTexts(CommandBinding command, PersonalType? marked, JsonSerializerOptions json)
    {
        var type = marked ?? new PersonalType(command.CommandType, PersonalValues.Name, [], [null]);
        if (NestedMarks.InfoOf(type.Type, json) is not { Kind: JsonTypeInfoKind.Object } info)
            return type;
        var names = PropertyMarks.In<DataSubjectAttribute>(type.Type).Select(mark => mark.Property.Name).Concat(command.KeyProperties)
            .ToHashSet(StringComparer.Ordinal);
        var texts =
            from property in type.Type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            where property.PropertyType == typeof(string) && !names.Contains(property.Name)
            let stored = PersonalCompiler.NameOf(property, info)
            where stored is not null && !Array.Exists(type.Members, member => member.Name == stored)
            select MemberOf(stored, ErasedValueOf(property, null, json), 0);
        return type with { Members = [.. type.Members, .. texts] };
    }

    private static PersonalMember MemberOf(string stored, string erased, int subject) =>
        new(stored, Encoding.UTF8.GetBytes($"\"{JsonEncodedText.Encode(stored)}\":{erased}"), subject);

    private static Type? PreparedFor(CommandBinding command) => command.Preparation?.GenericTypeArguments[1];

    private static PersonalType? Compile(Type type, JsonSerializerOptions json)
    {
        var marks = PropertyMarks.In<PersonalDataAttribute>(type).ToDictionary(mark => mark.Property, mark => mark.Marks[0]);
        var personal = type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => marks.ContainsKey(property) || NestedMarks.AreIn(property.PropertyType, json)).ToArray();
        if (personal.Length == 0 || NestedMarks.InfoOf(type, json) is not { } info)
            return null;
        var subjects = PropertyMarks.In<DataSubjectAttribute>(type).ToArray();
        PersonalMember[] members =
        [
            .. from property in personal
               let stored = PersonalCompiler.NameOf(property, info)
               where stored is not null
               let mark = marks.GetValueOrDefault(property)
               let subject = Array.FindIndex(subjects, subject => subject.Property.Name == mark?.Subject)
               select MemberOf(stored, ErasedValueOf(property, mark?.Replacement, json), Math.Max(0, subject)),
        ];
        var readers = subjects.Select(subject => PersonalCompiler.ReaderOf(type, subject.Property, subject.Marks[0].Category));
        return members.Length == 0 ? null
            : new PersonalType(type, PersonalValues.Name, members, subjects.Length == 0 ? [null] : [.. readers]);
    }

    private static string ErasedValueOf(PropertyInfo property, object? replacement, JsonSerializerOptions json)
    {
        var type = property.PropertyType;
        if (replacement is not null)
            return JsonSerializer.Serialize(replacement, replacement.GetType(), json);
        if (new NullabilityInfoContext().Create(property).ReadState != NullabilityState.NotNull)
            return "null";
        if (type == typeof(string))
            return "\"\"";
        if (NestedMarks.InfoOf(type, json)?.Kind == JsonTypeInfoKind.Enumerable)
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
