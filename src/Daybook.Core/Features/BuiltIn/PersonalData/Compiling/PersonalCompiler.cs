using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;
using Daybook.Core.Serialization;

namespace Daybook.Core.Features;

/// <summary>Finds the personal members of events, commands, results and prepared values. Each type whose marks cannot be used
/// is a mistake of the model.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class PersonalCompiler(BookModelBuilder model, EventCodec codec, SubjectKeyRing? keys)
{
    private const string NoKeys = "The book has no store for the keys of data subjects; choose one with UseSubjectKeys.";

    private readonly PersonalMarks _marks = new(codec.Serializer, type => model.Feature<TagsFeature>().IsShared(model, type));

    /// <summary>Marks take effect only with the JSON serializer.</summary>
    private JsonSerializerOptions Json => ((JsonEventSerializer)codec.Serializer).Options;

    private PersonalTypes Types => new(Json, codec.Reserved, model.Warnings.Add, model.Mistakes.Add);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a mark would not protect its member.</exception>
    public PersonalEvents Compile()
    {
        foreach (var state in model.Types.Without(model.Aggregates.Select(aggregate => aggregate.StateType)))
            _marks.CheckState(state);
        foreach (var type in model.Types.Without(model.EventTypes.Values))
            _marks.CheckMembers(type);
        PersonalType[] events =
            [.. model.EventTypes.Select(e => Checked(e.Value, directOnly => EventOf(e.Value, e.Key, directOnly))).OfType<PersonalType>()];
        return new PersonalEvents(codec, events, keys)
        {
            Values = CanProtectValues() ? ValuesOf(model.Bindings, events) : null,
            Exposed = PersonalKeys.In(events.Select(type => type.Type), model.Bindings),
        };
    }

    /// <summary>The member that JSON writes for a property; null if JSON leaves it out.</summary>
    public static JsonPropertyInfo? StoredAs(PropertyInfo property, JsonTypeInfo info) => info.Properties.FirstOrDefault(
        stored => stored.ClrName().Equals(property.Name, StringComparison.OrdinalIgnoreCase)) is { Get: not null } found ? found : null;

    /// <summary>A mistake in a direct mark is thrown. Earlier releases accepted the others, so their books may lack that mark's effect.
    /// </summary>
    private PersonalType? Checked(Type type, Func<bool, PersonalType?> compile)
    {
        try
        {
            return compile(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            var direct = model.Types.Has(type) && EventTypes.IsEvent(type) ? null : compile(true);
            model.Mistakes.Add($"The [PersonalData] and [DataSubject] marks that '{type}' inherits or has on a constructor have no " +
                $"effect, so values would be stored in plain text. {e.Message} {MarkRules.Removal}");
            return direct;
        }
    }

    private PersonalType? EventOf(Type type, string name, bool directOnly)
    {
        if (!_marks.CheckEvent(type, directOnly))
            return null;
        var personal = Types.OfEvent(type, name, directOnly);
        if (model.Types.Has(type)) // the source generator refuses the marks that are direct for it
            personal = personal with { Members = [.. personal.Members.Select(m => m with { IsDirect = false })] };
        return personal;
    }

    private bool CanProtectValues()
    {
        if (keys is not null && codec.Serializer is JsonEventSerializer)
            return true;
        var stored = PersonalDataFeature.StoredValuesOf(model);
        foreach (var type in stored.Where(type => PropertyMarks.ByName<PersonalDataAttribute>(type).Any()))
            model.Mistakes.Add($"[PersonalData] in '{type}' has no effect. {(keys is null ? NoKeys : "It needs the JSON serializer.")} " +
                MarkRules.Removal);
        return false;
    }

    /// <returns>Null for a book that has no personal data.</returns>
    private PersonalValues? ValuesOf(IReadOnlyCollection<CommandBinding> commands, PersonalType[] events)
    {
        var prepared = commands.Where(command => command.Preparation is not null)
            .ToDictionary(command => command.CommandType, command => command.Preparation!.GenericTypeArguments[1]);
        Type[] returned = [.. commands.Select(command => command.Result?.Type).OfType<Type>().Union(prepared.Values)];
        var types = commands.Select(command => command.CommandType).Union(returned).Select(ValueOf).OfType<PersonalType>().ToArray();
        var wholes = returned.Where(IsWhole).Select(type => type.ToString()).ToHashSet(StringComparer.Ordinal);
        if (events.Length == 0 && types.Length == 0 && wholes.Count == 0)
            return null;
        var personal = events.SelectMany(ObjectsIn).ToHashSet();
        var timers = commands.Select(command => WithTexts(command, Array.Find(types, one => one.Type == command.CommandType), personal))
            .Where(type => type.Members.Length > 0).ToDictionary(type => type.Type);
        var free = returned.Where(type => NestedMarks.HasFreeNames(type, Json)).Select(type => type.ToString())
            .ToHashSet(StringComparer.Ordinal);
        return new PersonalValues(types, prepared, codec.Serializer, keys!) { Wholes = wholes, Commands = timers, WithFreeNames = free };
    }

    private PersonalType? ValueOf(Type type)
    {
        if (!NestedMarks.AreIn(type, Json) || Json.ContractOf(type) is not { Kind: JsonTypeInfoKind.Object })
            return null;
        var names = model.Bindings.Where(command => command.CommandType == type).SelectMany(command => command.KeyProperties);
        return Checked(type, directOnly => Types.OfValue(type, names, directOnly)) is { Members.Length: > 0 } personal ? personal : null;
    }

    private bool IsWhole(Type type) =>
        Json.ContractOf(type) is { Kind: not JsonTypeInfoKind.Object } or { PolymorphismOptions: not null }
        && NestedMarks.AreIn(type, Json);

    /// <summary>The types of an event's marked members that have members themselves, such as an address.</summary>
    private IEnumerable<Type> ObjectsIn(PersonalType type) =>
        from stored in Json.GetTypeInfo(type.Type).Properties
        where Array.Exists(type.Members, member => member.Name == stored.Name)
            && Json.ContractOf(stored.PropertyType) is { Kind: not JsonTypeInfoKind.None }
        select stored.PropertyType;

    /// <summary>Adds the unmarked members of a command that hold text or have one of the personal types, except those that name an
    /// aggregate or a subject.</summary>
    private PersonalType WithTexts(CommandBinding command, PersonalType? marked, HashSet<Type> personal)
    {
        var type = marked ?? new PersonalType(command.CommandType, PersonalValues.Name, [], [null]) { Reserved = codec.Reserved };
        if (Json.ContractOf(type.Type) is not { Kind: JsonTypeInfoKind.Object } info)
            return type;
        var names = PropertyMarks.In<DataSubjectAttribute>(type.Type).Select(mark => mark.Property.Name).Concat(command.KeyProperties)
            .ToHashSet(StringComparer.Ordinal);
        var texts =
            from property in type.Type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            let declared = property.PropertyType
            where (declared == typeof(string) || declared.IsAssignableTo(typeof(IEnumerable<string>)) || personal.Contains(declared))
                && !names.Contains(property.Name)
            let stored = StoredAs(property, info)
            where stored is not null && !Array.Exists(type.Members, member => member.Name == stored.Name)
            select Types.MemberOf(stored, null, 0);
        return type with { Members = [.. type.Members, .. texts] };
    }
}
