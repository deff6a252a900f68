using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Daybook.Core.Model;

namespace Daybook.Projections.Queries;

/// <summary>
/// Proves from its IL that a property depends only on the stored data of its document, so that the value in the JSON is still true.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class StableGetter
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<MemberInfo, StrongBox<bool>> s_known = [];

    private readonly VisitedMembers _seen = new();

    /// <summary>False if the member may read the clock, a changeable static field or an ignored member.</summary>
    public static bool Is(MemberInfo member) => s_known.GetValue(member, static each => new(Prove(each))).Value;

    private static bool Prove(MemberInfo member)
    {
        try
        {
            return new StableGetter().IsStable(member);
        }
        catch (Exception e) when (e is ReflectionTypeLoadException || CodeReader.IsUnreadable(e))
        {
            return false; // it needs an assembly that is missing, or has no IL
        }
    }

    private bool IsStable(MemberInfo member) => member switch
    {
        PropertyInfo { GetMethod: { } getter } => IsStable(getter),
        FieldInfo { IsStatic: true } field => IsConstant(field),
        FieldInfo field => IsRestored(field),
        MethodBase { DeclaringType: { } type } called when IsOfFramework(type) => IsRepeatable(called, type),
        MethodBase called when PropertyOf(called) is { } property && Attribute.IsDefined(property, typeof(DerivedValueAttribute)) => true,
        MethodBase called => HasStableCode(called) && OverridesOf(called).All(HasStableCode),
        _ => false,
    };

    private bool HasStableCode(MethodBase method) => _seen.Prove(method, () =>
        (method.IsAbstract || method.GetMethodBody() is not null) && !method.IsDefined(typeof(StateMachineAttribute))
            && UsedBy(method).All(IsStable));

    /// <summary>An automatic getter reads its field, whatever a tool has added to its code.</summary>
    private static IEnumerable<MemberInfo> UsedBy(MethodBase method) =>
        method.IsDefined(typeof(CompilerGeneratedAttribute)) && PropertyOf(method) is { } property
        && method.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Declared) is { } field
            ? [field]
            : ReleaseCode.MembersOf(method);

    private static PropertyInfo? PropertyOf(MethodBase getter) => !getter.IsSpecialName ? null
        : getter.DeclaringType!.GetProperties(Declared).FirstOrDefault(each => each.GetMethod?.HasSameMetadataDefinitionAs(getter) == true);

    /// <summary>The compiler keeps lambdas and array data in static fields of its own types.</summary>
    private bool IsConstant(FieldInfo field) => field.DeclaringType is { } type && (type.IsDefined(typeof(CompilerGeneratedAttribute))
        || (field.IsInitOnly && IsOfFramework(type))
        || (field.IsInitOnly && IsImmutable(field.FieldType)
            && (type.TypeInitializer is not { } initializer || HasStableCode(initializer))));

    private static bool IsImmutable(Type type) =>
        type.IsValueType || type == typeof(string) || type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen";

    private static bool IsRestored(FieldInfo field)
    {
        var property = field.DeclaringType!.GetProperties(Declared).FirstOrDefault(each => field.Name == $"<{each.Name}>k__BackingField");
        return (property ?? (MemberInfo)field).GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
            is not (JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenWriting or JsonIgnoreCondition.WhenReading);
    }

    private static IEnumerable<MethodBase> OverridesOf(MethodBase called) =>
        called is { IsVirtual: true, IsFinal: false, DeclaringType: { IsSealed: false } owner }
            ? owner.Assembly.GetTypes().Where(owner.IsAssignableFrom).SelectMany(type => type.GetMethods(Declared))
                .Where(method => method.Name.Split('.')[^1] == called.Name)
            : [];

    private static bool IsOfFramework(Type type) => type.Namespace?.Split('.')[0] == "System";

    /// <summary>A static member without arguments, such as <c>DateTime.Now</c>, has its result from somewhere else.</summary>
    private static bool IsRepeatable(MethodBase called, Type type) =>
        type.Namespace is "System" or "System.Linq" or "System.Text" or "System.Numerics" or "System.Globalization"
            or "System.Collections" or "System.Collections.Generic" or "System.Collections.Immutable" or "System.Collections.Frozen"
            or "System.Collections.ObjectModel" or "System.Runtime.CompilerServices"
        && type != typeof(Random) && type != typeof(Environment) && type != typeof(AppContext) && type != typeof(TimeProvider)
        && called.Name is not (nameof(GetHashCode) or nameof(Guid.CreateVersion7) or nameof(HashCode.Combine))
        && (!called.IsStatic || called.GetParameters().Length > 0 || called.Name is "get_InvariantCulture"
            or "get_Default" or "get_Ordinal" or "get_OrdinalIgnoreCase" or "get_Empty" or "Empty");
}
