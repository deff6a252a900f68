using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>Finds the attributes of Daybook that have no effect where they stand, in all types and handlers of a model.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class MarkAudit
{
    private readonly Dictionary<(Assembly Assembly, string Attribute, string Target), List<(MarkPlace, MarkRole)>> _uses = [];

    /// <param name="model">The model.</param>
    /// <param name="handlers">The handlers that reflection has found.</param>
    public static void Run(BookModelBuilder model, IEnumerable<HandlerCode> handlers)
    {
        var audit = new MarkAudit();
        foreach (var (type, role) in RolesIn(model).All)
            audit.AddType(type, role);
        foreach (var handler in handlers)
            audit.AddHandler(handler);
        foreach (var ((assembly, attribute, target), uses) in audit._uses)
        {
            if (model.Types.Assemblies.Contains(assembly) || MarkRules.Judge(attribute, target, uses) is not { } finding)
                continue;
            if (MarkRules.Matters(attribute))
                model.Mistakes.Add($"{finding} {MarkRules.Removal}");
            else
                model.Warnings.Add(finding);
        }
    }

    private static TypeRoles RolesIn(BookModelBuilder model)
    {
        var roles = new TypeRoles();
        foreach (var type in model.EventTypes.Values)
            roles.Add(type, MarkRole.Event);
        foreach (var aggregate in model.Aggregates)
            roles.Add(aggregate.StateType, MarkRole.State);
        foreach (var command in model.Bindings)
        {
            roles.Add(command.CommandType, MarkRole.Command);
            foreach (var result in new[] { command.Result?.Type, command.Preparation?.GenericTypeArguments[1] }.OfType<Type>())
                roles.Add(result, MarkRole.Result);
        }
        return roles;
    }

    private static string NameOf(Type type) => CodeOrigin.DefinitionOf(type).ToString();

    private static MarkPlace PlaceOf(string name, Type type)
    {
        var properties = StoredMembers.Hierarchy(type).SelectMany(owner => owner.GetProperties(CodeDigest.Declared & ~BindingFlags.Static))
            .Where(each => each.GetIndexParameters().Length == 0 && !each.Name.Contains('.', StringComparison.Ordinal)).ToList();
        var named = properties.FindAll(each => MarkRules.AreOneName(each.Name, name));
        var isConverted = type.IsDefined(typeof(JsonConverterAttribute), inherit: false) || type.IsAssignableTo(typeof(IEnumerable));
        if (named.Find(each => each.GetMethod is { IsPublic: true }) is not { } property)
        {
            return !isConverted && (named.Count > 0 || StoredMembers.Fields(type).Any(field => MarkRules.AreOneName(field.Name, name)))
                ? MarkPlace.OtherMember : MarkPlace.Nowhere;
        }
        var personal = PropertyMarks.ByName<PersonalDataAttribute>(type).Select(found => found.Name).ToList();
        var hasSource = properties.Exists(each => !IsComputed(each) && personal.Exists(one => MarkRules.AreOneName(one, each.Name)));
        return isConverted || property.IsDefined(typeof(JsonExtensionDataAttribute)) || (IsComputed(property) && !hasSource)
            ? MarkPlace.UnstoredProperty : MarkPlace.Property;
    }

    private static bool IsComputed(PropertyInfo property) => property is { SetMethod: null, GetMethod.IsAbstract: false }
        && PlainGetter.FieldOf(property) is null
        && !PropertyMarks.SitesOf(property.DeclaringType!).Any(
            each => each.Site is ParameterInfo && MarkRules.AreOneName(each.Name, property.Name));

    private void AddType(Type type, MarkRole role)
    {
        foreach (var owner in PropertyMarks.OwnersOf(type))
        {
            Add(owner, NameOf(owner), owner, role, () => owner == type ? MarkPlace.Type : MarkPlace.BaseType);
            foreach (var (name, site) in PropertyMarks.SitesOf(owner))
                Add(owner, $"{NameOf(owner)}.{name}", site, role, () => PlaceOf(name, type));
            foreach (var property in owner.GetProperties(CodeDigest.Declared & ~BindingFlags.Instance))
                Add(owner, $"{NameOf(owner)}.{property.Name}", property, role, () => MarkPlace.Nowhere);
            foreach (var method in owner.GetMethods(CodeDigest.Declared)
                .Where(each => each.Name != "Handle" && !HandlerFinder.IsQuery(each) && !CodeOrigin.IsGenerated(each)))
                Array.ForEach(method.GetParameters(), parameter => Add(parameter, MarkPlace.Nowhere));
        }
    }

    private void AddHandler(HandlerCode handler)
    {
        foreach (var parameter in handler.Source.GetParameters())
        {
            Add(parameter, !handler.Parameters.Contains(parameter) || parameter.ParameterType == typeof(CommandContext) ? MarkPlace.Nowhere
                : parameter.IsDefined(typeof(PreparedAttribute)) ? MarkPlace.PreparedParameter : MarkPlace.StateParameter);
        }
    }

    private void Add(ParameterInfo parameter, MarkPlace place)
    {
        var owner = parameter.Member.DeclaringType!;
        Add(owner, $"{NameOf(owner)}.{parameter.Member.Name}({parameter.Name})", parameter, MarkRole.None, () => place);
    }

    private void Add(Type owner, string target, ICustomAttributeProvider site, MarkRole role, Func<MarkPlace> place)
    {
        var marks = (site as MemberInfo)?.CustomAttributes ?? ((ParameterInfo)site).CustomAttributes;
        foreach (var mark in marks.Select(each => each.AttributeType).Where(type => CodeOrigin.IsDaybook(type.Assembly) && type.IsPublic))
        {
            var key = (owner.Assembly, mark.Name, target);
            _uses.TryAdd(key, []);
            _uses[key].Add((place(), role));
        }
    }
}
