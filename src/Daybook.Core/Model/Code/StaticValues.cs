using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Describes the initial value of a static field by the code that computes it, and decides whether that is enough.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class StaticValues
{
    public static string Describe(FieldInfo field, CodeDigest digest)
    {
        if (field.Attributes.HasFlag(FieldAttributes.HasFieldRVA)) // the elements of an array or span literal
        {
            var data = new byte[RuntimeHelpers.SizeOf(field.FieldType.TypeHandle)];
            RuntimeHelpers.InitializeArray(data, field.FieldHandle);
            return Convert.ToHexString(data);
        }
        if (field.DeclaringType!.TypeInitializer is not { } initializer)
            return "";

        // A static constructor can set the field anywhere. Without one, the method is a row of field initializers.
        return field.DeclaringType.Attributes.HasFlag(TypeAttributes.BeforeFieldInit)
            ? new MethodText(digest, initializer, [.. InitializersWith(field, initializer)]).Describe()
            : digest.Members.Of(initializer);
    }

    /// <summary>Whether the code in a digest determines the value of a field. If not, the value itself must be compared.</summary>
    public static bool IsSettled(FieldInfo field, CodeDigest digest)
    {
        var owner = field.DeclaringType!;
        if (CodeOrigin.HasGeneratedName(owner) || digest.Counters.Contains(MemberText.DefinitionOf(field))
            || (field.IsInitOnly && owner.ContainsGenericParameters) || IsInternalToLibrary(field))
            return true;
        try
        {
            return ((field.IsInitOnly && IsImmutable(field.FieldType, [])) || (field.IsPrivate && !Escapes(field, owner, digest)))
                && IsRepeatable(MemberText.DefinitionOf(field), digest);
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            return false;
        }
    }

    /// <summary>Libraries keep caches and pools in private fields. What an application configures is public.</summary>
    private static bool IsInternalToLibrary(FieldInfo field) => field.IsPrivate && !CodeOrigin.IsGenerated(field)
        && !field.Module.Assembly.GetReferencedAssemblies().Any(name => name.Name == typeof(Decision).Assembly.GetName().Name);

    private static bool IsImmutable(Type type, HashSet<Type> seen) => KnownTypes.IsIdentity(type) || !seen.Add(type)
        || (type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen"
            ? type.GenericTypeArguments.All(argument => IsImmutable(argument, seen))
            : (type.IsValueType || type.IsSealed) && !type.IsArray && !type.IsPointer
                && StoredMembers.Fields(type).All(field => (type.IsValueType || field.IsInitOnly) && IsImmutable(field.FieldType, seen)));

    /// <summary>Whether a private field is used by code outside the digest, or by a method that may hand it out.</summary>
    private static bool Escapes(FieldInfo field, Type type, CodeDigest digest) =>
        type.GetNestedTypes(CodeDigest.Declared).Any(nested => Escapes(field, nested, digest))
        || type.GetMethods(CodeDigest.Declared).Concat<MethodBase>(type.GetConstructors(CodeDigest.Declared & ~BindingFlags.Static))
            .Where(method => !digest.Members.Has(method)
                || (!IsImmutable(field.FieldType, []) && (method as MethodInfo)?.ReturnType.IsAssignableFrom(field.FieldType) == true))
            .Any(method => CodeReader.MembersOf(method).Any(field.HasSameMetadataDefinitionAs));

    private static bool IsRepeatable(FieldInfo field, CodeDigest digest)
    {
        if (field.DeclaringType!.TypeInitializer is not { } initializer)
            return true;
        var code = field.DeclaringType.Attributes.HasFlag(TypeAttributes.BeforeFieldInit) ? InitializersWith(field, initializer)
            : CodeReader.Read(initializer);
        return code.Where(each => each.Kind is OperandType.InlineMethod or OperandType.InlineField && each.Code != ILOpCode.Stsfld)
            .Select(each => CodeReader.Resolve(initializer, each)).All(new Repeatability(digest.Origin).Holds);
    }

    private static IEnumerable<Instruction> InitializersWith(FieldInfo field, ConstructorInfo initializer)
    {
        var (statement, usesField) = (new List<Instruction>(), false);
        foreach (var instruction in CodeReader.Read(initializer))
        {
            statement.Add(instruction);
            var used = instruction.Kind == OperandType.InlineField ? CodeReader.Resolve(initializer, instruction) : null;
            usesField |= used?.HasSameMetadataDefinitionAs(field) == true;
            if (instruction.Code != ILOpCode.Ret
                && !(instruction.Code == ILOpCode.Stsfld && used!.DeclaringType!.HasSameMetadataDefinitionAs(field.DeclaringType!)))
                continue;
            foreach (var kept in usesField ? statement : [])
                yield return kept;
            (statement, usesField) = ([], false);
        }
    }
}
