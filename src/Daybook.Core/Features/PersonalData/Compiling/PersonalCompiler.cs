using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;
using Daybook.Core.Serialization;

namespace Daybook.Core.Features;

/// <summary>
/// Finds the personal members of events, commands, results and prepared values. A member that cannot be null is erased to an empty string
/// or its default, and one with a mark inside is personal as a whole. <see cref="PersonalMarks"/> forbids both for events.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class PersonalCompiler(EventCodec codec, SubjectKeyRing? keys)
{
    /// <summary>Marks take effect only with the JSON serializer.</summary>
    private JsonSerializerOptions Json => ((JsonEventSerializer)codec.Serializer).Options;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a mark would not protect its member.</exception>
    public PersonalEvents Compile(BookModelBuilder model)
    {
        var marks = new PersonalMarks(codec.Serializer);
        foreach (var state in model.Types.Without(model.Aggregates.Select(aggregate => aggregate.StateType)))
            marks.CheckState(state);
        PersonalType[] events =
            [.. model.EventTypes.Where(e => !model.Types.Has(e.Value) && marks.CheckEvent(e.Value)).Select(e => TypeOf(e.Value, e.Key))];
        return new PersonalEvents(codec, events, keys)
        {
            Values = keys is null || codec.Serializer is not JsonEventSerializer ? null : ValuesOf(model.Bindings, events.Length > 0),
            Exposed = PersonalKeys.In(events.Select(type => type.Type), model.Bindings),
        };
    }

    /// <summary>The name of a property in JSON; null if JSON leaves it out.</summary>
    public static string? NameOf(PropertyInfo property, JsonTypeInfo info) => info.Properties.FirstOrDefault(
        stored => stored.ClrName().Equals(property.Name, StringComparison.OrdinalIgnoreCase)) is { Get: not null } found
        ? found.Name
        : null;

    /// <returns>Null for a book that has no personal data.</returns>
    private PersonalValues? ValuesOf(IReadOnlyCollection<CommandBinding> commands, bool hasPersonalEvents)
    {
        var prepared = commands.Where(command => command.Preparation is not null)
            .ToDictionary(command => command.CommandType, command => command.Preparation!.GenericTypeArguments[1]);
        Type[] returned = [.. commands.Select(command => command.Result?.Type).OfType<Type>().Union(prepared.Values)];
        var types = commands.Select(command => command.CommandType).Union(returned).Select(ValueOf).OfType<PersonalType>().ToArray();
        var wholes = returned.Where(IsWhole).Select(type => type.ToString()).ToHashSet(StringComparer.Ordinal);
        if (!hasPersonalEvents && types.Length == 0 && wholes.Count == 0)
            return null;
        var timers = commands.Select(command => WithTexts(command, Array.Find(types, one => one.Type == command.CommandType)))
            .Where(type => type.Members.Length > 0).ToDictionary(type => type.Type);
        return new PersonalValues(types, prepared, codec.Serializer, keys!) { Wholes = wholes, Commands = timers };
    }

    private PersonalType? ValueOf(Type type) => PersonalIn(type).Any() && Json.ContractOf(type) is not null
        && TypeOf(type, PersonalValues.Name) is { Members.Length: > 0 } personal ? personal : null;

    private PersonalType TypeOf(Type type, string name)
    {
        var (info, subjects) = (Json.GetTypeInfo(type), PropertyMarks.In<DataSubjectAttribute>(type).ToArray());
        var members =
            from personal in PersonalIn(type)
            let stored = NameOf(personal.Property, info)
            where stored is not null
            let subject = Array.FindIndex(subjects, subject => subject.Property.Name == personal.Mark?.Subject)
            select MemberOf(stored, personal.Property, personal.Mark?.Replacement, Math.Max(0, subject));
        var readers = subjects.Select(subject => ReaderOf(type, subject.Property, subject.Marks[0].Category));
        return new PersonalType(type, name, [.. members], subjects.Length == 0 ? [null] : [.. readers]) { Reserved = codec.Reserved };
    }

    /// <summary>The properties that are marked, or have a mark inside.</summary>
    private IEnumerable<(PropertyInfo Property, PersonalDataAttribute? Mark)> PersonalIn(Type type)
    {
        var marks = PropertyMarks.In<PersonalDataAttribute>(type).ToDictionary(mark => mark.Property, mark => mark.Marks[0]);
        return type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => marks.ContainsKey(property) || NestedMarks.AreIn(property.PropertyType, Json))
            .Select(property => (property, marks.GetValueOrDefault(property)));
    }

    private bool IsWhole(Type type) =>
        Json.ContractOf(type) is { Kind: not JsonTypeInfoKind.Object } or { PolymorphismOptions: not null }
        && NestedMarks.AreIn(type, Json);

    /// <summary>Adds the unmarked text members of a command, except those that name an aggregate or a subject.</summary>
    private PersonalType WithTexts(CommandBinding command, PersonalType? marked)
    {
        var type = marked ?? new PersonalType(command.CommandType, PersonalValues.Name, [], [null]);
        if (Json.ContractOf(type.Type) is not { Kind: JsonTypeInfoKind.Object } info)
            return type;
        var names = PropertyMarks.In<DataSubjectAttribute>(type.Type).Select(mark => mark.Property.Name).Concat(command.KeyProperties)
            .ToHashSet(StringComparer.Ordinal);
        var texts =
            from property in type.Type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            where property.PropertyType == typeof(string) && !names.Contains(property.Name)
            let stored = NameOf(property, info)
            where stored is not null && !Array.Exists(type.Members, member => member.Name == stored)
            select MemberOf(stored, property, null, 0);
        return type with { Members = [.. type.Members, .. texts] };
    }

    private PersonalMember MemberOf(string stored, PropertyInfo property, object? replacement, int subject) =>
        new(stored, Encoding.UTF8.GetBytes($"\"{JsonEncodedText.Encode(stored)}\":{ErasedValueOf(property, replacement)}"), subject);

    private string ErasedValueOf(PropertyInfo property, object? replacement)
    {
        var type = property.PropertyType;
        if (replacement is not null)
            return JsonSerializer.Serialize(replacement, replacement.GetType(), Json);
        if (PersonalMarks.IsNullable(property))
            return "null";
        if (type == typeof(string))
            return "\"\"";
        if (Json.ContractOf(type)?.Kind == JsonTypeInfoKind.Enumerable)
            return "[]";
        try
        {
            return type.IsValueType ? JsonSerializer.Serialize(RuntimeHelpers.GetUninitializedObject(type), type, Json) : "null";
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return "null"; // the application's converter does not accept the default
        }
    }

    /// <summary>Reads the name of the subject from its property.</summary>
    private static Func<object, string?> ReaderOf(Type type, PropertyInfo property, string? category)
    {
        KeyInspector.Check(property.PropertyType);
        category ??= AggregateModel.KebabCase(property.Name);
        var owner = Expression.Parameter(typeof(object));
        var value = Expression.Convert(Expression.Property(Expression.Convert(owner, type), property), typeof(object));
        var read = Expression.Lambda<Func<object, object?>>(value, owner).Compile();
        return e => read(e) is { } key ? StreamId.For(category, KeyText.Of(key)).Value : null;
    }
}
