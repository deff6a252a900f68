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

    private static readonly Dictionary<ILOpCode, OpCode> s_codes = typeof(OpCodes).GetFields().Select(field => field.GetValue(null))
        .OfType<OpCode>().ToDictionary(code => (ILOpCode)unchecked((ushort)code.Value));

    /// <summary>The instructions of a method, without <c>nop</c> and coverage probes; none where it has no IL at run time.</summary>
    public static IEnumerable<Instruction> Read(MethodBase method) => CoverageProbes.Remove(method, [.. Decode(method)]);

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

    /// <summary>The same; null if the member cannot be loaded.</summary>
    public static MemberInfo? TryResolve(MethodBase method, Instruction instruction)
    {
        try
        {
            return Resolve(method, instruction);
        }
        catch (Exception e) when (IsUnreadable(e))
        {
            return null;
        }
    }

    /// <summary>Whether code could not be read, because it needs a missing assembly or was made at run time.</summary>
    public static bool IsUnreadable(Exception error) => error is IOException or TypeLoadException or MissingMemberException
        or BadImageFormatException or ArgumentException or InvalidOperationException or NotSupportedException;

    public static OpCode OpCodeOf(Instruction instruction) => s_codes[instruction.Code];

    /// <summary>Whether the next instruction may run after this one.</summary>
    public static bool FallsThrough(Instruction instruction) =>
        OpCodeOf(instruction).FlowControl is not (FlowControl.Branch or FlowControl.Return or FlowControl.Throw);

    /// <summary>The names of the stack behaviors list what they take or give, as <c>Popref_popi_pop1</c> does.</summary>
    public static int CountOf(StackBehaviour behavior) =>
        behavior is StackBehaviour.Pop0 or StackBehaviour.Push0 or StackBehaviour.Varpop ? 0 : behavior.ToString().Split('_').Length;

    /// <summary>The instructions of a method, including coverage probes. It takes no memory for each.</summary>
    public static IEnumerable<Instruction> Decode(MethodBase method)
    {
        // ECMA-335 III.1.9: an opcode of one byte, or of two when the first is FE, and then its operand.
        var il = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at < il.Length;)
        {
            var offset = at;
            var code = (ILOpCode)(il[at] == TwoByteCode ? (il[at++] << 8) | il[at++] : il[at++]);
            var kind = s_codes[code].OperandType;
            var size = SizeOf(kind, il.AsSpan(at));
            var operand = size == 1 ? il[at] : size == 2 ? BinaryPrimitives.ReadUInt16LittleEndian(il.AsSpan(at))
                : size == 4 ? BinaryPrimitives.ReadInt32LittleEndian(il.AsSpan(at)) : 0;
            if (code != ILOpCode.Nop)
                yield return new(code, kind, operand) { Offset = offset, End = at + size, Bytes = il.AsMemory(at, size) };
            at += size;
        }
    }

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
/// <param name="Operand">An operand of up to four bytes, such as an index or a token; 0 for the others.</param>
internal readonly record struct Instruction(ILOpCode Code, OperandType Kind, int Operand)
{
    /// <summary>Where it starts in the method's IL.</summary>
    public int Offset { get; init; }

    /// <summary>Where the next one starts. Branches count from there.</summary>
    public int End { get; init; }

    /// <summary>Its whole operand.</summary>
    public ReadOnlyMemory<byte> Bytes { get; init; }

    /// <summary>The offsets that it may branch to.</summary>
    public int[] Targets => Kind switch
    {
        OperandType.ShortInlineBrTarget => [End + (sbyte)Operand],
        OperandType.InlineBrTarget => [End + Operand],
        OperandType.InlineSwitch => [.. Enumerable.Range(1, (Bytes.Length / sizeof(int)) - 1).Select(TargetOfCase)],
        _ => [],
    };

    private int TargetOfCase(int number) => End + BinaryPrimitives.ReadInt32LittleEndian(Bytes.Span[(sizeof(int) * number)..]);
}
