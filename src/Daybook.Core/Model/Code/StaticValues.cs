using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Describes the initial value of a static field by the code that computes it. That code is not run, because it may have effects
/// or give another value in each process.</summary>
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
