using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Follows the mutable objects of static fields through the IL of the application, to find those that a state holds and that code
/// changes. A value is represented by the static field that it comes from or is a part of, and any other by null.
/// </summary>
/// <param name="origin">Tells which methods are followed.</param>
/// <param name="parts">The state and the types that it is made of.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class StaticFlow(CodeOrigin origin, HashSet<Type> parts)
{
    private const int MostDepth = 8;

    private static readonly string[] s_changing =
    [
        "Add", "Append", "Clear", "Dequeue", "Enqueue", "ExceptWith", "GetOrAdd", "Insert", "IntersectWith", "Pop", "Push", "Remove",
        "Reverse", "Sort", "TryAdd", "TryDequeue", "TryPop", "TryRemove", "TryUpdate", "UnionWith", "set_",
    ];

    /// <summary>The methods that return an item of a collection, or a view of its items.</summary>
    private static readonly string[] s_parts =
    [
        "ElementAt", "Find", "First", "FirstOrDefault", "GetEnumerator", "GetValueOrDefault", "Last", "LastOrDefault", "Peek", "Single",
        "SingleOrDefault", "get_Current", "get_Item", "get_Values",
    ];

    private readonly ImmutableTypes _immutable = new();
    private readonly Dictionary<FieldInfo, FieldInfo> _held = [];

    /// <summary>The static fields whose objects are put into a collection of the state, by the type of that collection.</summary>
    private readonly Dictionary<Type, FieldInfo> _contained = [];
    private readonly HashSet<FieldInfo> _stored = [];
    private readonly HashSet<FieldInfo> _changed = [];
    private readonly Dictionary<Assembly, bool> _isFollowed = [];

    /// <summary>The fields that the current root method has given a new object, as a copy on write does.</summary>
    private readonly HashSet<FieldInfo> _replaced = [];

    /// <summary>The results of the calls under the current root method.</summary>
    private readonly Dictionary<(MethodBase Method, string Arguments), FieldInfo?> _results = [];

    /// <summary>The static fields whose objects are stored in a state, and changed.</summary>
    public IEnumerable<FieldInfo> ChangedBy(MethodBase[] roots)
    {
        foreach (var root in roots)
            _isFollowed[root.Module.Assembly] = true;
        for (var known = -1; known < _held.Count + _contained.Count;)
        {
            known = _held.Count + _contained.Count;
            foreach (var root in roots)
            {
                _replaced.Clear();
                _results.Clear();
                Run(root, new FieldInfo?[root.GetParameters().Length + (root.IsStatic ? 0 : 1)], depth: 0);
            }
        }
        return _stored.Intersect(_changed);
    }

    private static FieldInfo?[] Pop(List<FieldInfo?> stack, int count)
    {
        var held = Math.Min(count, stack.Count); // a catch block begins with a value that no instruction has pushed
        FieldInfo?[] taken = [.. new FieldInfo?[count - held], .. stack.TakeLast(held)];
        stack.RemoveRange(stack.Count - held, held);
        return taken;
    }

    private static List<FieldInfo?> Merge(List<FieldInfo?> one, List<FieldInfo?> other) =>
        one.Count < other.Count ? Merge(other, one) : [.. one.Select((value, i) => value ?? other.ElementAtOrDefault(i))];

    /// <summary>A signed library, such as Noda Time, is not the application's. What it changes in its own static objects is a cache.
    /// </summary>
    private bool IsFollowed(Type? type)
    {
        if (!origin.IsOwn(type))
            return false;
        if (!_isFollowed.TryGetValue(type!.Assembly, out var isFollowed))
            _isFollowed[type.Assembly] = isFollowed = type.Assembly.GetName().GetPublicKeyToken() is null or [];
        return isFollowed;
    }

    /// <summary>Runs the instructions of a method once, in their order.</summary>
    /// <returns>Its result.</returns>
    private FieldInfo? Run(MethodBase method, FieldInfo?[] arguments, int depth)
    {
        var key = (method, string.Join(',', arguments.Select(each => each?.MetadataToken)));
        if (depth > MostDepth || (!method.IsSpecialName && !_results.TryAdd(key, null)))
            return _results.GetValueOrDefault(key);
        var frame = new Frame(method, arguments, depth);
        Dictionary<int, List<FieldInfo?>> branches = [];
        try
        {
            foreach (var each in CodeReader.Read(method))
            {
                foreach (var target in branches.Keys.Where(target => target <= each.Offset).ToArray())
                    frame.Stack = branches.Remove(target, out var other) ? Merge(frame.Stack, other) : frame.Stack;
                Step(frame, each);
                foreach (var target in each.Targets.Where(target => target > each.Offset))
                    branches[target] = Merge(frame.Stack, branches.GetValueOrDefault(target, []));
                frame.Stack = CodeReader.FallsThrough(each) ? frame.Stack : [];
                frame.IsBranched = branches.Count > 0;
            }
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            // What cannot be read shows no mistake.
        }
        return _results[key] = frame.Result;
    }

    private void Step(Frame frame, Instruction each)
    {
        var code = CodeReader.OpCodeOf(each);
        var name = code.Name!;
        var index = name[^1] is >= '0' and <= '3' ? name[^1] - '0' : each.Operand;
        var stack = frame.Stack;
        if (each.Code is ILOpCode.Call or ILOpCode.Callvirt or ILOpCode.Newobj)
        {
            Call(frame, (MethodBase)CodeReader.Resolve(frame.Method, each), creates: each.Code == ILOpCode.Newobj);
            return;
        }
        var taken = Pop(stack, each.Code == ILOpCode.Ret ? stack.Count : CodeReader.CountOf(code.StackBehaviourPop));
        FieldInfo? value = null;
        if (each.Code is ILOpCode.Ldsfld or ILOpCode.Ldfld or ILOpCode.Ldflda or ILOpCode.Stfld)
            value = UseField(frame, (FieldInfo)CodeReader.Resolve(frame.Method, each), each.Code, taken);
        else if (each.Code == ILOpCode.Ret)
            frame.Result ??= taken.LastOrDefault();
        else if (name.StartsWith("ldarg", StringComparison.Ordinal))
            value = frame.Arguments.ElementAtOrDefault(index);
        else if (name.StartsWith("ldloc", StringComparison.Ordinal))
            value = frame.Locals.GetValueOrDefault(index);
        else if (name.StartsWith("stloc", StringComparison.Ordinal))
            frame.Locals[index] = taken[0] ?? (frame.IsBranched ? frame.Locals.GetValueOrDefault(index) : null);
        else if (name.StartsWith("stelem", StringComparison.Ordinal) || name.StartsWith("stind", StringComparison.Ordinal))
            Change(frame, taken[0]);
        else if (each.Code is ILOpCode.Dup or ILOpCode.Castclass or ILOpCode.Isinst or ILOpCode.Ldelem_ref or ILOpCode.Ldelema)
            value = taken[0];
        stack.AddRange(Enumerable.Repeat(value, CodeReader.CountOf(code.StackBehaviourPush)));
    }

    private FieldInfo? UseField(Frame frame, FieldInfo field, ILOpCode code, FieldInfo?[] taken)
    {
        field = field.ReflectedType == field.DeclaringType ? field : field.DeclaringType!.GetField(field.Name, CodeDigest.Declared)!;
        if (code == ILOpCode.Stfld)
        {
            Change(frame, taken[0]);
            if (taken[1] is not { } source)
            {
                _replaced.Add(field);
                return null;
            }
            _held.TryAdd(field, source);
            _replaced.Remove(field);
            _stored.UnionWith(parts.Any(field.DeclaringType!.IsAssignableFrom) ? [source] : []);
            return null;
        }
        if (_immutable.NeedsNoCopy(field.FieldType))
            return null;
        if (code == ILOpCode.Ldsfld)
            return IsFollowed(field.DeclaringType) && !CodeOrigin.HasGeneratedName(field.DeclaringType!) ? field : null;
        return taken[0] ?? (_replaced.Contains(field) ? null : _held.GetValueOrDefault(field));
    }

    private void Call(Frame frame, MethodBase called, bool creates)
    {
        var taken = Pop(frame.Stack, called.GetParameters().Length + (called.IsStatic || creates ? 0 : 1));
        var returned = creates ? called.DeclaringType! : (called as MethodInfo)?.ReturnType ?? typeof(void);
        FieldInfo? result = null;
        if (IsFollowed(called.DeclaringType))
        {
            foreach (var method in ImplementationsOf(called, isOfStatic: taken is [not null, ..]))
                result = Run(method, creates ? [null, .. taken] : taken, frame.Depth + 1) ?? result;
        }
        else if (!creates && taken is [{ } target, ..])
        {
            var isMutable = !called.IsStatic && called.DeclaringType!.Namespace != "System.Collections.Immutable";
            if (isMutable && Array.Exists(s_changing, name => called.Name.StartsWith(name, StringComparison.Ordinal)))
                Change(frame, target);
            var isPart = s_parts.Contains(called.Name);
            result = isPart && !_immutable.NeedsNoCopy(returned) ? target : null;
        }
        else if (!creates && !called.IsStatic && parts.Contains(called.DeclaringType!))
        {
            result = UseCollection(called, taken, returned);
        }
        if (returned != typeof(void))
            frame.Stack.Add(result);
    }

    /// <summary>A call on a collection that the state owns, but whose items may be static objects.</summary>
    private FieldInfo? UseCollection(MethodBase called, FieldInfo?[] taken, Type returned)
    {
        var collection = called.DeclaringType!;
        if (called.Name is "Add" or "TryAdd" or "Insert" or "Push" or "Enqueue" or "set_Item" && taken[^1] is { } item)
        {
            _contained.TryAdd(collection, item);
            _stored.Add(item);
        }
        return s_parts.Contains(called.Name) && !_immutable.NeedsNoCopy(returned) ? _contained.GetValueOrDefault(collection) : null;
    }

    private static IEnumerable<MethodBase> ImplementationsOf(MethodBase called, bool isOfStatic) => !called.IsAbstract || !isOfStatic
        ? [called]
        : AssemblyTypes.ByBase(called.Module.Assembly)[CodeOrigin.DefinitionOf(called.DeclaringType!)]
            .SelectMany(type => type.GetMethods(CodeDigest.Declared))
            .Where(method => method.Name == called.Name && method.GetParameters().Length == called.GetParameters().Length);

    /// <summary>What a getter stores is a cache.</summary>
    private void Change(Frame frame, FieldInfo? source)
    {
        if (source is not null && frame.Method.Name is not (nameof(GetHashCode) or nameof(ToString))
            && !frame.Method.Name.StartsWith("get_", StringComparison.Ordinal))
            _changed.Add(source);
    }

    private sealed record Frame(MethodBase Method, FieldInfo?[] Arguments, int Depth)
    {
        public List<FieldInfo?> Stack { get; set; } = [];

        public Dictionary<int, FieldInfo?> Locals { get; } = [];

        public FieldInfo? Result { get; set; }

        /// <summary>Whether the current instruction may be skipped.</summary>
        public bool IsBranched { get; set; }
    }
}
