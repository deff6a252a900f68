using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Finds the field that a property is nothing but the value of. Where the code cannot be read, only properties that the compiler
/// wrote have one.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class PlainGetter
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>The field that the getter returns unchanged; null when it does anything else.</summary>
    public static FieldInfo? FieldOf(PropertyInfo property)
    {
        if (property.GetMethod is not { DeclaringType: { } type } getter)
            return null;
        if (getter.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false))
            return type.GetField($"<{property.Name}>k__BackingField", Declared);
        return ReleaseCode.Read(getter) is [{ Code: ILOpCode.Ldarg_0 }, { Code: ILOpCode.Ldfld } load, .. var rest]
            && OnlyReturns(rest) ? (FieldInfo)CodeReader.Resolve(getter, load) : null;
    }

    /// <summary>Whether code returns what is on the stack: directly, or through a local as in a debug build.</summary>
    private static bool OnlyReturns(Instruction[] code) => code is [{ Code: ILOpCode.Ret }]
        || (code is [var store, { Code: ILOpCode.Br_s or ILOpCode.Br }, var load, { Code: ILOpCode.Ret }]
            && store.Code is >= ILOpCode.Stloc_0 and <= ILOpCode.Stloc_3 && store.Code - ILOpCode.Stloc_0 == load.Code - ILOpCode.Ldloc_0);
}
