using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;

namespace Daybook.Core.Model;

/// <summary>Lists the methods and fields that the code of a method refers to.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class CodeReferences
{
    private const int TwoByteCode = 0xFE;
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Dictionary<short, OperandType> s_operands = typeof(OpCodes).GetFields().Select(field => field.GetValue(null))
        .OfType<OpCode>().ToDictionary(code => code.Value, code => code.OperandType);

    /// <summary>The members in the order of their use; none for a method without code.</summary>
    public static IEnumerable<MemberInfo> Of(MethodBase method) => Read(method, withTypes: false);

    /// <summary>The same, and the types of its casts, patterns and <c>typeof</c> expressions.</summary>
    public static IEnumerable<MemberInfo> WithTypes(MethodBase method) => Read(method, withTypes: true);

    /// <summary>Its string literals.</summary>
    public static IEnumerable<string> TextsOf(MethodBase method) =>
        from each in TokensOf(method) where each.Operand == OperandType.InlineString select method.Module.ResolveString(each.Token);

    private static IEnumerable<MemberInfo> Read(MethodBase method, bool withTypes) =>
        from each in TokensOf(method)
        where each.Operand is OperandType.InlineMethod or OperandType.InlineField || (withTypes && each.Operand != OperandType.InlineString)
        select method.Module.ResolveMember(each.Token, method.DeclaringType?.GetGenericArguments(),
            method.IsGenericMethod ? method.GetGenericArguments() : null)!;

    private static IEnumerable<(OperandType Operand, int Token)> TokensOf(MethodBase method)
    {
        var code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at < code.Length;)
        {
            var operand = s_operands[code[at] == TwoByteCode ? (short)((code[at++] << 8) | code[at++]) : code[at++]];
            if (operand is OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineType or OperandType.InlineTok
                or OperandType.InlineString)
                yield return (operand, Int32At(code, at));
            at += operand switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * Int32At(code, at)),
                _ => 4,
            };
        }
    }

    /// <summary>Whether code in the method's own assembly may call it. True when that cannot be ruled out.</summary>
    public static bool MayBeCalled(MethodInfo method)
    {
        if (method.IsVirtual || method.DeclaringType!.IsGenericType)
            return true; // calls name it by other tokens
        var token = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(token, method.MetadataToken);
        try
        {
            return method.Module.GetTypes().SelectMany(type => type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)))
                .Any(caller => (caller.GetMethodBody()?.GetILAsByteArray() ?? []).AsSpan().IndexOf(token) >= 0);
        }
        catch (Exception e) when (e is ReflectionTypeLoadException or TypeLoadException or IOException)
        {
            return true;
        }
    }

    private static int Int32At(byte[] code, int at) => BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at));
}
