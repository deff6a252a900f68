using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;

namespace Daybook.Core.Model;

/// <summary>Adds one instance method to a <see cref="ValueFlow"/>. It runs the instructions once, with the nodes that a value comes from in
/// place of the value.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class MethodFlow(ValueFlow flow, MethodBase method)
{
    private readonly Dictionary<int, List<string[]>> _branches = [];
    private readonly Dictionary<int, string> _locals = [];
    private List<string[]> _stack = [];

    public void Run()
    {
        foreach (var each in CodeReader.Read(method))
        {
            Join(each.Offset);
            Step(each);
            Array.ForEach(each.Targets, Branch);
            if (!CodeReader.FallsThrough(each))
                _stack = [];
        }
    }

    private static string NodeOf(MethodBase owner, int argument) => argument == 0 ? ValueFlow.Whole
        : owner.IsConstructor ? ValueFlow.NodeOf(owner.GetParameters()[argument - 1].Name ?? "")
        : owner.IsSpecialName ? ValueFlow.NodeOf(owner) : $"{ValueFlow.NodeOf(owner)}{argument}";

    private static bool IsTemporary(string node) => node.StartsWith('#');

    public static List<T[]> Merge<T>(List<T[]> one, List<T[]> other) =>
        one.Count < other.Count ? Merge(other, one) : [.. one.Select((value, i) => i < other.Count ? [.. value.Union(other[i])] : value)];

    private void Branch(int target) => _branches[target] = Merge(_stack, _branches.GetValueOrDefault(target, []));

    private void Join(int offset)
    {
        foreach (var target in _branches.Keys.Where(target => target <= offset).ToArray())
        {
            _stack = Merge(_stack, _branches[target]);
            _branches.Remove(target);
        }
    }

    private void Step(Instruction each)
    {
        var code = CodeReader.OpCodeOf(each);
        var name = code.Name!;
        var index = name[^1] is >= '0' and <= '3' ? name[^1] - '0' : each.Operand;
        if (each.Code is ILOpCode.Call or ILOpCode.Callvirt or ILOpCode.Newobj)
            Call((MethodBase)CodeReader.Resolve(method, each), each.Code == ILOpCode.Newobj);
        else if (each.Code is ILOpCode.Ldfld or ILOpCode.Ldflda or ILOpCode.Stfld)
            UseField((FieldInfo)CodeReader.Resolve(method, each), each.Code == ILOpCode.Stfld);
        else if (each.Code == ILOpCode.Ret)
            Return();
        else if (name.StartsWith("ldarg", StringComparison.Ordinal))
            _stack.Add([NodeOf(method, index)]);
        else if (name.StartsWith("starg", StringComparison.Ordinal))
            flow.Connect(Pop(1)[0], NodeOf(method, index));
        else if (name.StartsWith("ldloc", StringComparison.Ordinal))
            _stack.Add([Local(index)]);
        else if (name.StartsWith("stloc", StringComparison.Ordinal))
            Assign(index, Pop(1)[0]);
        else
            Compute(code);
    }

    /// <summary>An instruction that takes values and gives none stores them in the first, or only tests them.</summary>
    private void Compute(OpCode code)
    {
        var taken = Pop(CodeReader.CountOf(code.StackBehaviourPop));
        if (code.Name!.StartsWith("st", StringComparison.Ordinal) && taken.Length > 1)
            Change(taken[0], taken[^1]);
        string[] result = code == OpCodes.Newarr ? [flow.NewTemporary()] : [.. taken.SelectMany(value => value)];
        _stack.AddRange(Enumerable.Repeat(result, CodeReader.CountOf(code.StackBehaviourPush)));
    }

    private void UseField(FieldInfo field, bool stores)
    {
        var (taken, isOwn) = (Pop(stores ? 2 : 1), flow.Owns(field));
        var node = isOwn ? ValueFlow.NodeOf(StoredMembers.NameOf(field)) : $"{field.DeclaringType!.Name}:{field.Name}";
        if (!stores)
        {
            Use([node]);
            _stack.Add(isOwn || field.DeclaringType!.Name.StartsWith("<>c__", StringComparison.Ordinal) ? [node] : taken[0]);
            return;
        }
        flow.Connect(taken[1], node);
        if (!isOwn)
            Change(taken[0], taken[1]);
    }

    private void Call(MethodBase called, bool creates)
    {
        var hasTarget = !called.IsStatic && !creates;
        var returns = creates || (called is MethodInfo { ReturnType: var type } && type != typeof(void));
        var taken = Pop(called.GetParameters().Length + (hasTarget ? 1 : 0));
        var isOwn = hasTarget && flow.Owns(called);
        string[] given = called.Name == nameof(GetType) ? [] : [.. taken.Skip(isOwn ? 1 : 0).SelectMany(value => value)];
        Use(isOwn ? [.. given, ValueFlow.NodeOf(called)] : given);
        if (isOwn)
            CallOwn(called, taken, returns);
        else if (called.IsConstructor && !creates && taken[0] is [var local] && _locals.ContainsValue(local))
            flow.Connect(taken.Skip(1).SelectMany(value => value), Renew(_locals.First(each => each.Value == local).Key));
        else
            ChangeArguments(called, taken, hasTarget, returns);
        if (!returns)
            return;
        var result = flow.NewTemporary();
        flow.Connect(given, result);
        _stack.Add(isOwn && given.Length == 0 ? [ValueFlow.NodeOf(called)]
            : [result, .. isOwn ? [ValueFlow.NodeOf(called)] : MayReturnArgument(called) ? taken[0].Where(IsTemporary) : []]);
    }

    /// <summary>Constructors and setters do not count, since they also read members only to validate them.</summary>
    private void Use(string[] nodes)
    {
        if (method is MethodInfo { ReturnType: var type } && (!method.IsSpecialName || type != typeof(void)))
            flow.AddUses(nodes, ValueFlow.NodeOf(method));
    }

    /// <summary>A builder returns itself, and a buffer a reference into itself.</summary>
    private static bool MayReturnArgument(MethodBase called) => called is MethodInfo { ReturnType: var type }
        && (type.IsByRef || type.IsByRefLike ? !called.IsStatic || called.GetParameters().Length > 0
            : !called.IsStatic && type == called.DeclaringType && type != typeof(string));

    /// <summary>What one constructor passes to another of the same class is the application's choice, like any other argument.</summary>
    private void CallOwn(MethodBase called, string[][] taken, bool returns)
    {
        flow.Follow(called);
        if (returns || (called.IsConstructor && called.DeclaringType == method.DeclaringType))
            return;
        for (var i = 1; i < taken.Length; i++)
        {
            flow.Connect(taken[i], NodeOf(called, i));
            if (called.IsConstructor && taken[i] is [var only] && !IsTemporary(only))
                flow.AddCopy(only, NodeOf(called, i));
        }
    }

    /// <summary>A method may put its arguments into its target, and into those that it takes by reference.</summary>
    private void ChangeArguments(MethodBase called, string[][] taken, bool hasTarget, bool returns)
    {
        string[] all = [.. taken.SelectMany(value => value)];
        if (hasTarget && called.DeclaringType != typeof(string))
            Change(taken[0], all, alsoMembers: !returns);
        foreach (var parameter in called.GetParameters().Where(parameter => parameter.ParameterType.IsByRef))
            Change(taken[parameter.Position + (hasTarget ? 1 : 0)], all, parameter.IsOut);
    }

    private void Change(string[] targets, string[] values, bool alsoMembers = true)
    {
        foreach (var target in targets.Where(node => node != ValueFlow.Whole && (alsoMembers || IsTemporary(node))))
            flow.Connect(values, target);
    }

    private void Return()
    {
        if (method is not MethodInfo { ReturnType: var type } || type == typeof(void))
            return;
        var value = Pop(1)[0];
        flow.Connect(value, ValueFlow.NodeOf(method));
        if (value is [var only] && !IsTemporary(only) && !CodeReader.Read(method).Any(each => each.Code.IsBranch()))
            flow.AddCopy(only, ValueFlow.NodeOf(method));
    }

    /// <summary>A change through a local that is a reference changes what was assigned to it.</summary>
    private void Assign(int slot, string[] value)
    {
        var local = Renew(slot);
        flow.Connect(value, local);
        if (method.GetMethodBody()!.LocalVariables[slot].LocalType is var type && type != typeof(string)
            && (!type.IsValueType || type.IsByRefLike))
            Change(value, [local], alsoMembers: false);
    }

    private string Local(int slot) => _locals.TryGetValue(slot, out var node) ? node : _locals[slot] = flow.NewTemporary();

    /// <summary>The compiler reuses locals. Outside of any branch, an assignment ends what the local held before.</summary>
    private string Renew(int slot) => _branches.Count == 0 && !HasLoop ? _locals[slot] = flow.NewTemporary() : Local(slot);

    private bool HasLoop { get; } = CodeReader.Read(method).Any(
        each => each.Code.IsBranch() && (each.Kind == OperandType.InlineBrTarget ? each.Operand : (sbyte)each.Operand) < 0);

    /// <summary>A catch block begins with a value that no instruction has pushed.</summary>
    private string[][] Pop(int count)
    {
        var held = Math.Min(count, _stack.Count);
        string[][] taken = [.. Enumerable.Repeat<string[]>([], count - held), .. _stack.TakeLast(held)];
        _stack.RemoveRange(_stack.Count - held, held);
        return taken;
    }
}
