using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>
/// Finds the string literals that the application's code passes to some methods of Daybook, such as the names of timers. It follows a
/// literal through locals, fields, parameters and results, regardless of the order of the instructions.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ConstantArguments
{
    private const int MostMethods = 10_000;
    private const int Result = -1;

    /// <summary>A value is the list of its origins. Each is a literal, a <see cref="Place"/>, or this object.</summary>
    private static readonly object[] s_computed = [new()];

    private readonly Func<MethodBase, (string Use, string Parameter)?> _useOf;
    private readonly Dictionary<object, HashSet<object>> _origins = [];
    private readonly Dictionary<Assembly, bool> _isOwn = [];
    private readonly HashSet<Place> _seen = [];
    private readonly Queue<MethodBase> _unread = [];
    private readonly HashSet<Use> _uses = [];

    private ConstantArguments(Func<MethodBase, (string Use, string Parameter)?> useOf) => _useOf = useOf;

    /// <summary>All string literals of the code.</summary>
    public HashSet<string> Literals { get; } = new(StringComparer.Ordinal);

    /// <summary>The kinds of calls that were found.</summary>
    public IEnumerable<string> Uses => _uses.Select(use => use.Name);

    /// <summary>The types that the code creates, or names with <c>typeof</c>.</summary>
    public HashSet<Type> Types { get; } = [];

    /// <summary>Whether some argument may be something other than a literal.</summary>
    public bool HasComputed => _uses.Any(IsComputed);

    /// <param name="roots">The methods to read, together with those of the application that they call.</param>
    /// <param name="useOf">For a call that matters, names its kind and its parameter.</param>
    /// <returns>Null if the code cannot be read completely.</returns>
    public static ConstantArguments? In(IEnumerable<MethodBase> roots, Func<MethodBase, (string Use, string Parameter)?> useOf)
    {
        var found = new ConstantArguments(useOf);
        try
        {
            foreach (var root in roots)
                found.Follow(root);
            while (found._seen.Count <= MostMethods && found._unread.TryDequeue(out var next))
                found.Read(next);
            return found._unread.Count == 0 ? found : null;
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            return null;
        }
    }

    /// <summary>The literals that reach one kind of call.</summary>
    public IEnumerable<string> Of(string use) => OriginsOf(new Use(use)).OfType<string>();

    /// <summary>Whether a literal reaches a call, or may do so in a way that cannot be followed.</summary>
    /// <param name="literal">The literal.</param>
    /// <param name="use">The kind of call; null for any.</param>
    public bool MayPass(string literal, string? use = null) => Literals.Contains(literal)
        && _uses.Any(each => (use is null || each.Name == use) && (IsComputed(each) || OriginsOf(each).Contains(literal)));

    private static int IndexOf(Instruction each, string code) => code[^1] is >= '0' and <= '3' ? code[^1] - '0' : each.Operand;

    /// <summary>A catch block begins with a value that no instruction has pushed.</summary>
    private static object[][] Pop(List<object[]> stack, int count)
    {
        var held = Math.Min(count, stack.Count);
        object[][] taken = [.. Enumerable.Repeat(s_computed, count - held), .. stack.TakeLast(held)];
        stack.RemoveRange(stack.Count - held, held);
        return taken;
    }

    private bool IsComputed(Use use) => OriginsOf(use).Any(origin => origin is not string && !_origins.ContainsKey(origin));

    private HashSet<object> OriginsOf(Use use)
    {
        HashSet<object> found = [];
        for (var open = new Stack<object>([use]); open.TryPop(out var next);)
        {
            foreach (var origin in _origins.GetValueOrDefault(next, []).Where(found.Add))
                open.Push(origin);
        }
        return found;
    }

    private void Assign(object target, object[] value)
    {
        _origins.TryAdd(target, []);
        _origins[target].UnionWith(value);
    }

    private bool IsOwn(MemberInfo member)
    {
        var assembly = member.Module.Assembly;
        if (!_isOwn.TryGetValue(assembly, out var isOwn))
            _isOwn[assembly] = isOwn = !CodeOrigin.IsDaybook(assembly) && CodeBounds.ReferencesDaybook(assembly);
        return isOwn;
    }

    /// <summary>Generic code is read once, without its type arguments.</summary>
    private void Follow(MethodBase? method)
    {
        if (method is not null && IsOwn(method) && _seen.Add(new(method)))
            _unread.Enqueue(method.Module.ResolveMethod(method.MetadataToken)!);
    }

    private void Read(MethodBase method)
    {
        foreach (var step in method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethods(CodeDigest.Declared) ?? [])
            Follow(step);
        var branches = new Dictionary<int, List<object[]>>();
        var stack = new List<object[]>();
        foreach (var each in CodeReader.Read(method))
        {
            foreach (var target in branches.Keys.Where(target => target <= each.Offset).ToArray())
            {
                stack = MethodFlow.Merge(stack, branches[target]);
                branches.Remove(target);
            }
            Step(method, each, stack);
            foreach (var target in each.Targets.Where(target => target > each.Offset))
                branches[target] = MethodFlow.Merge(stack, branches.GetValueOrDefault(target, []));
            if (!CodeReader.FallsThrough(each))
                stack = [];
        }
    }

    private void Step(MethodBase method, Instruction each, List<object[]> stack)
    {
        if (each.Code is ILOpCode.Call or ILOpCode.Callvirt or ILOpCode.Newobj)
        {
            Call((MethodBase)CodeReader.Resolve(method, each), each.Code == ILOpCode.Newobj, stack);
            return;
        }
        var code = CodeReader.OpCodeOf(each);
        var taken = Pop(stack, each.Code == ILOpCode.Ret ? stack.Count : CodeReader.CountOf(code.StackBehaviourPop));
        var pushes = CodeReader.CountOf(code.StackBehaviourPush);
        var place = PlaceOf(method, each, code.Name!);
        if (place is not null && pushes == 0 && taken.Length > 0)
            Assign(place, taken[^1]);
        object[] value = place is not null ? [place] : each.Code == ILOpCode.Dup ? taken[0] : s_computed;
        if (each.Code == ILOpCode.Ldstr)
        {
            var literal = method.Module.ResolveString(each.Operand);
            Literals.Add(literal);
            value = [literal];
        }
        if (each.Code is ILOpCode.Ldtoken or ILOpCode.Initobj && CodeReader.Resolve(method, each) is Type named)
            Types.Add(named);
        if (each.Code is ILOpCode.Ldftn or ILOpCode.Ldvirtftn)
            Follow((MethodBase)CodeReader.Resolve(method, each));
        stack.AddRange(Enumerable.Repeat(value, pushes));
    }

    /// <summary>The variable that an instruction reads or writes; null for none.</summary>
    private Place? PlaceOf(MethodBase method, Instruction each, string code)
    {
        if (each.Code is not (ILOpCode.Ldfld or ILOpCode.Stfld or ILOpCode.Ldsfld or ILOpCode.Stsfld))
        {
            return each.Code == ILOpCode.Ret ? new(method, Result)
                : code is [_, _, 'a', 'r', 'g', ..] ? new(method, IndexOf(each, code))
                : code is [_, _, 'l', 'o', 'c', ..] ? new(method, Result - 1 - IndexOf(each, code))
                : null;
        }
        var field = (FieldInfo)CodeReader.Resolve(method, each);
        if (field.IsStatic)
            Follow(field.DeclaringType?.TypeInitializer);
        return new(field);
    }

    private void Call(MethodBase called, bool creates, List<object[]> stack)
    {
        var parameters = called.GetParameters();
        var arguments = Pop(stack, parameters.Length);
        Pop(stack, called.IsStatic || creates ? 0 : 1);
        if (called is ConstructorInfo { DeclaringType: { } created })
            Types.Add(created);
        if (_useOf(called) is var (name, parameter))
        {
            _uses.Add(new(name));
            Assign(new Use(name), arguments[Array.FindIndex(parameters, each => each.Name == parameter)]);
        }
        MethodBase[] targets = IsOwn(called) ? [.. ImplementationsOf(called)] : [];
        foreach (var target in targets)
        {
            Follow(target);
            foreach (var (index, argument) in arguments.Index())
                Assign(new Place(target, called.IsStatic ? index : index + 1), argument);
        }
        if (creates || (called is MethodInfo { ReturnType: var type } && type != typeof(void)))
            stack.Add(creates || targets.Length == 0 ? s_computed : [.. targets.Select(target => new Place(target, Result))]);
    }

    private static IEnumerable<MethodBase> ImplementationsOf(MethodBase called) => !called.IsVirtual || called.IsFinal ? [called]
        : AssemblyTypes.ByBase(called.Module.Assembly)[CodeOrigin.DefinitionOf(called.DeclaringType!)]
            .SelectMany(type => type.GetMethods(CodeDigest.Declared))
            .Where(method => method.Name == called.Name || method.Name.EndsWith($".{called.Name}", StringComparison.Ordinal))
            .Append(called).Where(method => !method.IsAbstract);

    /// <summary>A field, or a variable of a method: arguments count from 0, and locals count down from below its result.</summary>
    private sealed record Place(Module Module, int Token, int Variable)
    {
        public Place(MemberInfo member, int variable = 0)
            : this(member.Module, member.MetadataToken, variable)
        {
        }
    }

    private sealed record Use(string Name);
}
