using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Removes the hit counters that Coverlet and Microsoft's static instrumentation add to a method, so that it reads as it was compiled.
/// Reflection does not show what a profiler adds. Daybook.Postgres compiles this file too.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class CoverageProbes
{
    public static Instruction[] Remove(MethodBase method, Instruction[] code)
    {
        var (kept, detours) = (new List<Instruction>(code.Length), new Dictionary<int, int>());
        for (var at = 0; at < code.Length;)
        {
            var end = at + LengthOfProbe(method, code.AsSpan(at));
            if (end == at)
            {
                kept.Add(code[end++]);
            }
            else if (at > 0 && !CodeReader.FallsThrough(code[at - 1]) && end < code.Length
                && code[end] is { Code: ILOpCode.Br or ILOpCode.Br_s, Targets: [var target] } && target < code[at].Offset)
            {
                // Coverlet counts a branch by sending it to a probe after the code, which jumps back to the real target.
                detours[code[at].Offset] = target;
                end++;
            }
            at = end;
        }
        return kept.Count == code.Length ? code : [.. kept.Select(each => Restore(each, detours))];
    }

    /// <summary>The number of instructions in the probe with which some code starts; 0 if there is none.</summary>
    private static int LengthOfProbe(MethodBase method, ReadOnlySpan<Instruction> code) => code switch
    {
        [{ Code: >= ILOpCode.Ldc_i4_0 and <= ILOpCode.Ldc_i4 }, { Code: ILOpCode.Call } call, ..] when IsTracker(method, call) => 2,
        [{ Code: ILOpCode.Ldsfld } hits, _, { Code: ILOpCode.Add }, _, { Code: ILOpCode.Stind_i1 }, ..] when IsTracker(method, hits) => 5,
        _ => 0,
    };

    private static bool IsTracker(MethodBase method, Instruction use) => CodeReader.TryResolve(method, use)?.DeclaringType?.Namespace
        is "Coverlet.Core.Instrumentation.Tracker" or "Microsoft.CodeCoverage.Instrumentation.Static.Tracker";

    private static Instruction Restore(Instruction each, Dictionary<int, int> detours)
    {
        if (each is { Code: ILOpCode.Starg, Operand: <= byte.MaxValue }) // the one instruction that Coverlet leaves in its long form
            return each with { Code = ILOpCode.Starg_s, Kind = OperandType.ShortInlineVar, Bytes = each.Bytes[..1] };
        if (!Array.Exists(each.Targets, detours.ContainsKey))
            return each;
        var distances = Array.ConvertAll(each.Targets, target => detours.GetValueOrDefault(target, target) - each.End);
        if (each.Kind != OperandType.InlineSwitch)
            return each with { Code = each.Code.GetLongBranch(), Kind = OperandType.InlineBrTarget, Operand = distances[0] };
        var table = each.Bytes.ToArray();
        for (var i = 0; i < distances.Length; i++)
            BinaryPrimitives.WriteInt32LittleEndian(table.AsSpan(sizeof(int) * (i + 1)), distances[i]);
        return each with { Bytes = table };
    }
}
