using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;

namespace Daybook.Core.Model;

/// <summary>
/// Recognizes a get-only property that the constructor computes from its arguments, such as <c>Total { get; } = Price * Count</c>. JSON
/// does not restore it, but the constructor does, provided that the arguments cannot change afterwards.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class DerivedProperty
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private const BindingFlags Instance = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <summary>Whether a field of a class belongs to such a property.</summary>
    public static bool Owns(FieldInfo field, Type type) =>
        (StoredMembers.PropertyOf(field) is { SetMethod: null } property && Attribute.IsDefined(property, typeof(DerivedValueAttribute)))
        || IsProved(field, type);

    private static bool IsProved(FieldInfo field, Type type) =>
        !type.IsValueType && field.DeclaringType == type && field.IsInitOnly
        && KnownTypes.IsIdentity(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType)
        && StoredMembers.PropertyOf(field) is { SetMethod: null, GetMethod.IsPublic: true } property
        && type.GetConstructors(Instance).Where(constructor => !IsCopy(constructor)).ToArray() is [{ IsPublic: true } only]
        && !only.GetParameters().Any(parameter => property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase))
        && UsesArgumentsAlone(only, new()) && NeverChanges(type);

    /// <summary>A <c>with</c> expression copies the property while it changes the arguments, so no code may call a setter.</summary>
    private static bool NeverChanges(Type type) =>
        StoredMembers.Fields(type).All(field => field.IsInitOnly)
        && !type.GetProperties(Instance).Any(property => property.SetMethod is { } setter && MayBeCalled(setter));

    private static bool IsCopy(ConstructorInfo constructor) =>
        !constructor.IsPublic && constructor.GetParameters() is [var only] && only.ParameterType == constructor.DeclaringType;

    /// <summary>False for code that reads a static field or property, such as a counter or the clock, or makes an id.</summary>
    private static bool UsesArgumentsAlone(MethodBase method, VisitedMembers seen) =>
        seen.Prove(method, () => ReleaseCode.MembersOf(method).All(member => member switch
        {
            FieldInfo field => !field.IsStatic || (field.IsInitOnly && KnownTypes.IsOfFramework(field.DeclaringType!)),
            MethodBase called when called.DeclaringType is not { } type || !KnownTypes.IsOfFramework(type) =>
                !called.IsAbstract && UsesArgumentsAlone(called, seen),
            MethodBase called => IsRepeatable(called),
            _ => false,
        }));

    private static bool IsRepeatable(MethodBase ofFramework) =>
        ofFramework.DeclaringType is { Namespace: "System" or "System.Runtime.CompilerServices" } type
        && type != typeof(Random) && type != typeof(Guid) && type != typeof(Environment) && ofFramework.Name != nameof(GetHashCode)
        && !(ofFramework.IsStatic && ofFramework.GetParameters().Length == 0);

    /// <summary>Whether code in the method's own assembly may call it. True when that cannot be ruled out.</summary>
    private static bool MayBeCalled(MethodInfo method)
    {
        if (method.IsVirtual || method.DeclaringType!.IsGenericType)
            return true; // calls name it by other tokens
        var token = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(token, method.MetadataToken);
        try
        {
            return method.Module.GetTypes().SelectMany(type => type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)))
                .Any(caller => (caller.GetMethodBody()?.GetILAsByteArray() ?? []).AsSpan().IndexOf(token) >= 0
                    && ReleaseCode.Read(caller).Any(each => each.Kind == OperandType.InlineMethod && each.Operand == method.MetadataToken));
        }
        catch (Exception e) when (e is ReflectionTypeLoadException or TypeLoadException or IOException)
        {
            return true;
        }
    }
}
