using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Serialization;
using Daybook.Core.Subjects;
using Daybook.Core.Trimming;

namespace Daybook.Core.Modeling;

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
        var prepared = commands.Where(command => types.Any(type => type.Type == PreparedFor(command)))
            .ToDictionary(command => command.CommandType, command => PreparedFor(command)!);
        return hasPersonalEvents || types.Length > 0 ? new PersonalValues(types, prepared, serializer, keys) : null;
    }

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
               let erased = $"\"{JsonEncodedText.Encode(stored)}\":{ErasedValueOf(property, mark?.Replacement, json)}"
               let subject = Array.FindIndex(subjects, subject => subject.Property.Name == mark?.Subject)
               select new PersonalMember(stored, Encoding.UTF8.GetBytes(erased), Math.Max(0, subject)),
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
