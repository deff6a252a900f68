using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;

namespace Daybook.Core.Model;

/// <summary>Reads the IL of methods. Daybook.Postgres compiles this file too.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class CodeReader
{
    private const int TwoByteCode = 0xFE;

    private static readonly Dictionary<ILOpCode, OperandType> s_operands = typeof(OpCodes).GetFields().Select(field => field.GetValue(null))
        .OfType<OpCode>().ToDictionary(code => (ILOpCode)unchecked((ushort)code.Value), code => code.OperandType);

    /// <summary>The instructions of a method, without <c>nop</c>; none where it has no IL at run time.</summary>
    public static IEnumerable<Instruction> Read(MethodBase method)
    {
        // ECMA-335 III.1.9: an opcode of one byte, or of two when the first is FE, and then its operand.
        var il = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at < il.Length;)
        {
            var offset = at;
            var code = (ILOpCode)(il[at] == TwoByteCode ? (il[at++] << 8) | il[at++] : il[at++]);
            var kind = s_operands[code];
            var size = SizeOf(kind, il.AsSpan(at));
            var operand = size == 1 ? il[at] : size == 4 ? BinaryPrimitives.ReadInt32LittleEndian(il.AsSpan(at)) : 0;
            if (code != ILOpCode.Nop)
                yield return new(code, kind, operand) { Offset = offset, End = at + size, Bytes = il.AsMemory(at, size) };
            at += size;
        }
    }

    /// <summary>The methods and fields that a method refers to, in the order of their use.</summary>
    /// <param name="method">The method.</param>
    /// <param name="withTypes">Includes the types of its casts, patterns and <c>typeof</c> expressions.</param>
    public static IEnumerable<MemberInfo> MembersOf(MethodBase method, bool withTypes = false) =>
        from each in Read(method)
        where each.Kind is OperandType.InlineMethod or OperandType.InlineField
            || (withTypes && each.Kind is OperandType.InlineType or OperandType.InlineTok)
        select Resolve(method, each);

    /// <summary>The string literals of a method.</summary>
    public static IEnumerable<string> TextsOf(MethodBase method) =>
        from each in Read(method) where each.Kind == OperandType.InlineString select method.Module.ResolveString(each.Operand);

    /// <summary>The member that an instruction of a method refers to.</summary>
    public static MemberInfo Resolve(MethodBase method, Instruction instruction) => method.Module.ResolveMember(
        instruction.Operand, method.DeclaringType?.GetGenericArguments(), method.IsGenericMethod ? method.GetGenericArguments() : null)!;

    private static int SizeOf(OperandType kind, ReadOnlySpan<byte> operand) => kind switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(operand)),
        _ => 4,
    };
}

/// <summary>An IL instruction.</summary>
/// <param name="Code">Its opcode.</param>
/// <param name="Kind">What its operand is.</param>
/// <param name="Operand">An operand of one or four bytes, such as an index or a token; 0 for the others.</param>
internal readonly record struct Instruction(ILOpCode Code, OperandType Kind, int Operand)
{
    /// <summary>Where it starts in the method's IL.</summary>
    public int Offset { get; init; }

    /// <summary>Where the next one starts. Branches count from there.</summary>
    public int End { get; init; }

    /// <summary>Its whole operand.</summary>
    public ReadOnlyMemory<byte> Bytes { get; init; }
}
