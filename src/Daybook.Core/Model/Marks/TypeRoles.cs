using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>The types that a model is made of, each with what it is used for. The analyzer's <c>SymbolRoles</c> does the same.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class TypeRoles
{
    private const int MaxDepth = 16;

    private readonly HashSet<(Type Type, MarkRole Role)> _seen = [];
    private WalkBudget _budget = new();

    /// <summary>The types of the application.</summary>
    public IEnumerable<(Type Type, MarkRole Role)> All => _seen.Where(use => IsOwn(use.Type));

    /// <summary>Adds a type with all that it holds. Marks beyond the budget get no warning.</summary>
    public void Add(Type type, MarkRole role)
    {
        _budget = new();
        Add(type, role, depth: 0);
    }

    private void Add(Type type, MarkRole role, int depth)
    {
        var isLeaf = type.IsEnum || type.IsPrimitive || type == typeof(string);
        if (depth > MaxDepth || isLeaf || !_budget.TryEnter(type) || !_seen.Add((type, role)))
            return;
        foreach (var item in ItemsOf(type))
            Add(item, MarkRules.RoleInside(role, isPersonal: false), depth + 1);
        if (!IsOwn(type))
            return;
        AddByConvention(type, depth);
        foreach (var derived in DerivedOf(type, role))
            Add(derived, role == MarkRole.State ? MarkRole.DerivedState : role, depth + 1);
        var personal = PropertyMarks.ByName<PersonalDataAttribute>(type).Select(found => found.Name).ToList();
        foreach (var (name, held) in MembersOf(type))
            Add(held, MarkRules.RoleInside(role, personal.Exists(marked => MarkRules.AreOneName(marked, name))), depth + 1);
    }

    private static bool IsOwn(Type type) => !type.HasElementType && !KnownTypes.IsOfFramework(type) && !CodeOrigin.IsDaybook(type.Assembly);

    private static IEnumerable<Type> ItemsOf(Type type) => type.HasElementType ? [type.GetElementType()!]
        : KnownTypes.IsOfFramework(type) ? type.GenericTypeArguments
        : type.GetInterfaces().Where(face => face.Name == "IEnumerable`1").Select(face => face.GenericTypeArguments[0]);

    private static IEnumerable<Type> DerivedOf(Type type, MarkRole role) => role switch
    {
        MarkRole.State => PropertyMarks.VariantsOf(type),
        MarkRole.Event => [],
        _ => type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).Select(mark => mark.DerivedType),
    };

    private static IEnumerable<(string Name, Type Type)> MembersOf(Type type) =>
        from owner in StoredMembers.Hierarchy(type)
        where IsOwn(owner)
        from member in owner.GetMembers(CodeDigest.Declared & ~BindingFlags.Static)
        where member is PropertyInfo or FieldInfo
        where member is PropertyInfo { GetMethod.IsPublic: true } || member.IsDefined(typeof(JsonIncludeAttribute))
        where member.GetCustomAttribute<JsonIgnoreAttribute>() is not { Condition: JsonIgnoreCondition.Always }
        select (member.Name, (member as PropertyInfo)?.PropertyType ?? ((FieldInfo)member).FieldType);

    /// <summary>A type that this book does not register may still be an event or a state of another.</summary>
    private void AddByConvention(Type type, int depth)
    {
        foreach (var owner in StoredMembers.Hierarchy(type).Where(IsOwn))
        {
            if (EventTypes.IsEvent(owner))
                Add(owner, MarkRole.Event, depth + 1);
            if (PropertyMarks.CreatesItself(owner) && owner.GetMethods().Any(TakesEvent))
                Add(owner, MarkRole.State, depth + 1);
        }
    }

    private static bool TakesEvent(MethodInfo method) =>
        method.Name == "Create" && method.GetParameters() is [var only] && EventTypes.IsNamed(only.ParameterType);
}
