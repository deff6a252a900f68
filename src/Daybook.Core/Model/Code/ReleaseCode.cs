using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>
/// Reads a method without the calls that only a Debug build has, such as <c>Debug.Assert</c>, and without their arguments. A proof about
/// that code has the same result in both builds.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class ReleaseCode
{
    public static Instruction[] Read(MethodBase method)
    {
        var code = CodeReader.Read(method).ToArray();
        while (Array.FindLastIndex(code, each => IsForDebug(method, each)) is >= 0 and var call)
            code = [.. code[..StartOfCall(method, code[..(call + 1)])], .. code[(call + 1)..]];
        return code;
    }

    /// <summary>The methods and fields that this code refers to.</summary>
    public static IEnumerable<MemberInfo> MembersOf(MethodBase method) =>
        from each in Read(method)
        where each.Kind is OperandType.InlineMethod or OperandType.InlineField
        select CodeReader.Resolve(method, each);

    private static bool IsForDebug(MethodBase method, Instruction each) => each.Code is ILOpCode.Call or ILOpCode.Callvirt
        && CodeReader.TryResolve(method, each) is MethodInfo called && called.ReturnType == typeof(void)
        && called.GetCustomAttributes<ConditionalAttribute>().Any(mark => mark.ConditionString == "DEBUG");

    /// <summary>With an interpolated message, the compiler writes several statements. The first stores the condition in a local, which
    /// the constructor of the message's handler takes as its last argument but one.</summary>
    private static int StartOfCall(MethodBase method, Instruction[] code)
    {
        var handler = ((MethodBase)CodeReader.Resolve(method, code[^1])).GetParameters()
            .FirstOrDefault(each => each.IsDefined(typeof(InterpolatedStringHandlerArgumentAttribute)))?.ParameterType.GetElementType();
        var made = handler is null ? -1 : Array.FindLastIndex(
            code, each => each.Code == ILOpCode.Newobj && CodeReader.TryResolve(method, each)?.DeclaringType == handler);
        var store = made >= 2 && SlotOf(code[made - 2], ILOpCode.Ldloc_0, ILOpCode.Ldloc_s) is { } condition
            ? Array.FindLastIndex(code, made, each => SlotOf(each, ILOpCode.Stloc_0, ILOpCode.Stloc_s) == condition)
            : -1;
        return StartOfStatement(method, store < 0 ? code : code[..(store + 1)]);
    }

    private static int? SlotOf(Instruction each, ILOpCode ofFirst, ILOpCode withOperand) =>
        each.Code == withOperand ? each.Operand : (int)each.Code - (int)ofFirst is >= 0 and <= 3 and var slot ? slot : null;

    /// <summary>The last statement of some code starts where the stack is empty, and no earlier branch leads past that place into it.
    /// </summary>
    private static int StartOfStatement(MethodBase method, Instruction[] code)
    {
        var (start, depth, branches) = (0, 0, new List<(int Target, int Depth)>());
        foreach (var (at, each) in code.Index())
        {
            depth = branches.Where(branch => branch.Target <= each.Offset).Select(branch => branch.Depth).Append(depth).Max();
            branches.RemoveAll(branch => branch.Target <= each.Offset);
            if (depth == 0 && branches.Count == 0)
                start = at;
            depth = Math.Max(0, depth + GrowthOfStack(method, each)); // a catch block takes a value that no instruction has pushed
            foreach (var target in each.Targets.Where(target => target > each.Offset && target <= code[^1].Offset))
                branches.Add((target, depth));
            if (!CodeReader.FallsThrough(each))
                depth = 0;
        }
        // Optimized code may keep a variable on the stack across statements. What it computes must then stay.
        return depth == 0 && !code[start..].Any(each => each.Code == ILOpCode.Stfld) ? start : code.Length - 1;
    }

    private static int GrowthOfStack(MethodBase method, Instruction each)
    {
        var code = CodeReader.OpCodeOf(each);
        if (code.FlowControl != FlowControl.Call || CodeReader.TryResolve(method, each) is not MethodBase called)
            return CodeReader.CountOf(code.StackBehaviourPush) - CodeReader.CountOf(code.StackBehaviourPop);
        var creates = each.Code == ILOpCode.Newobj;
        var returns = creates || (called is MethodInfo { ReturnType: var type } && type != typeof(void));
        return (returns ? 1 : 0) - called.GetParameters().Length - (called.IsStatic || creates ? 0 : 1);
    }
}
