using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Follows the mutable objects of static fields through the IL of the application, to find those that a state holds and that code
/// changes.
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
    private readonly ObjectGroups _groups = new();

    /// <summary>The static fields whose objects are put into a field, or into a collection of the state, with the place of its owner.
    /// </summary>
    private readonly HashSet<(MemberInfo Holder, object? Owner, FieldInfo Source)> _held = [];
    private readonly HashSet<FieldInfo> _stored = [];
    private readonly HashSet<FieldInfo> _changed = [];
    private readonly Dictionary<Assembly, bool> _isFollowed = [];

    /// <summary>The fields that the current root method has given a new object, as a copy on write does.</summary>
    private readonly HashSet<FieldInfo> _replaced = [];

    /// <summary>The results of the calls under the current root method.</summary>
    private readonly Dictionary<(MethodBase Method, string Arguments), Value> _results = [];

    /// <summary>The static fields whose objects are stored in a state, and changed.</summary>
    public IEnumerable<FieldInfo> ChangedBy(MethodBase[] roots)
    {
        foreach (var root in roots)
            _isFollowed[root.Module.Assembly] = true;
        for (var known = -1; known < _held.Count + _groups.Joins;)
        {
            known = _held.Count + _groups.Joins;
            foreach (var root in roots)
            {
                _replaced.Clear();
                _results.Clear();
                Run(root, new Value[root.GetParameters().Length + (root.IsStatic ? 0 : 1)], depth: 0);
            }
        }
        return _stored.Intersect(_changed);
    }

    private static Value[] Pop(List<Value> stack, int count)
    {
        var held = Math.Min(count, stack.Count); // a catch block begins with a value that no instruction has pushed
        Value[] taken = [.. new Value[count - held], .. stack.TakeLast(held)];
        stack.RemoveRange(stack.Count - held, held);
        return taken;
    }

    private List<Value> Merge(List<Value> one, List<Value> other) =>
        one.Count < other.Count ? Merge(other, one) : [.. one.Select((value, i) => Merge(value, other.ElementAtOrDefault(i)))];

    private Value Merge(Value one, Value other) => new(one.Source ?? other.Source, _groups.Join(one.Place, other.Place));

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
    private Value Run(MethodBase method, Value[] arguments, int depth)
    {
        var key = (method, string.Join(',', arguments.Select(each => (each.Source?.MetadataToken, each.Place?.GetHashCode()))));
        if (depth > MostDepth || (!method.IsSpecialName && !_results.TryAdd(key, default)))
            return _results.GetValueOrDefault(key);
        var frame = new Frame(method, arguments, depth);
        Dictionary<int, List<Value>> branches = [];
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
            object? created = each.Code == ILOpCode.Newobj ? (frame.Method, each.Offset) : null;
            Call(frame, (MethodBase)CodeReader.Resolve(frame.Method, each), created);
            return;
        }
        var taken = Pop(stack, each.Code == ILOpCode.Ret ? stack.Count : CodeReader.CountOf(code.StackBehaviourPop));
        Value value = default;
        if (each.Code is ILOpCode.Ldsfld or ILOpCode.Ldfld or ILOpCode.Ldflda or ILOpCode.Stfld)
            value = UseField(frame, (FieldInfo)CodeReader.Resolve(frame.Method, each), each.Code, taken);
        else if (each.Code == ILOpCode.Ret)
            frame.Result = Merge(frame.Result, taken.LastOrDefault());
        else if (name.StartsWith("ldarg", StringComparison.Ordinal))
            value = frame.Arguments.ElementAtOrDefault(index);
        else if (name.StartsWith("ldloc", StringComparison.Ordinal))
            value = frame.Locals.GetValueOrDefault(index);
        else if (name.StartsWith("stloc", StringComparison.Ordinal))
            frame.Locals[index] = frame.IsBranched ? Merge(taken[0], frame.Locals.GetValueOrDefault(index)) : taken[0];
        else if (name.StartsWith("stelem", StringComparison.Ordinal) || name.StartsWith("stind", StringComparison.Ordinal))
            Change(frame, taken[0].Source);
        else if (each.Code is ILOpCode.Dup or ILOpCode.Castclass or ILOpCode.Isinst)
            value = taken[0];
        else if (each.Code is ILOpCode.Ldelem_ref or ILOpCode.Ldelema)
            value = taken[0] with { Place = ObjectGroups.Anywhere };
        stack.AddRange(Enumerable.Repeat(value, CodeReader.CountOf(code.StackBehaviourPush)));
    }

    private Value UseField(Frame frame, FieldInfo field, ILOpCode code, Value[] taken)
    {
        field = field.ReflectedType == field.DeclaringType ? field : field.DeclaringType!.GetField(field.Name, CodeDigest.Declared)!;
        if (code == ILOpCode.Stfld)
        {
            Change(frame, taken[0].Source);
            _groups.Join(field, taken[1].Place);
            if (taken[1].Source is not { } source)
            {
                _replaced.Add(field);
                return default;
            }
            _held.Add((field, taken[0].Place, source));
            _replaced.Remove(field);
            _stored.UnionWith(parts.Any(field.DeclaringType!.IsAssignableFrom) ? [source] : []);
            return default;
        }
        if (_immutable.NeedsNoCopy(field.FieldType))
            return default;
        if (code == ILOpCode.Ldsfld)
            return new(IsFollowed(field.DeclaringType) && !CodeOrigin.HasGeneratedName(field.DeclaringType!) ? field : null, field);
        return new(taken[0].Source ?? (_replaced.Contains(field) ? null : HeldIn(field, taken[0])), field);
    }

    private FieldInfo? HeldIn(MemberInfo holder, Value owner) =>
        _held.FirstOrDefault(each => each.Holder == holder && _groups.MayBeSame(each.Owner, owner.Place)).Source;

    /// <param name="frame">The caller.</param>
    /// <param name="called">A method or a constructor.</param>
    /// <param name="created">The place of the new object; null if the call creates none.</param>
    private void Call(Frame frame, MethodBase called, object? created)
    {
        var taken = Pop(frame.Stack, called.GetParameters().Length + (called.IsStatic || created is not null ? 0 : 1));
        var returned = created is not null ? called.DeclaringType! : (called as MethodInfo)?.ReturnType ?? typeof(void);
        var result = new Value(null, created);
        if (IsFollowed(called.DeclaringType))
        {
            taken = created is null ? taken : [result, .. taken];
            foreach (var method in ImplementationsOf(called, isOfStatic: taken is [{ Source: not null }, ..]))
                result = Merge(Run(method, taken, frame.Depth + 1), result);
        }
        else if (created is not null)
        {
            Array.ForEach(taken, argument => _groups.Join(created, argument.Place)); // a collection may take over the items of another
        }
        else
        {
            var part = CallLibrary(frame, called, taken);
            result = returned == typeof(void) || _immutable.NeedsNoCopy(returned) ? default : new(part, ObjectGroups.Anywhere);
        }
        if (returned != typeof(void))
            frame.Stack.Add(result);
    }

    /// <summary>A call on a static object, or on a collection that the state owns, but whose items may be static objects.</summary>
    /// <returns>The static field that its result is a part of.</returns>
    private FieldInfo? CallLibrary(Frame frame, MethodBase called, Value[] taken)
    {
        var collection = called.DeclaringType!;
        var changes = !called.IsStatic && collection.Namespace != "System.Collections.Immutable"
            && Array.Exists(s_changing, name => called.Name.StartsWith(name, StringComparison.Ordinal));
        if (taken is [{ Source: { } target }, ..])
        {
            Change(frame, changes ? target : null);
            return s_parts.Contains(called.Name) ? target : null;
        }
        if (called.IsStatic || !parts.Contains(collection))
            return null;
        if (called.Name is "Add" or "TryAdd" or "Insert" or "Push" or "Enqueue" or "set_Item" && taken[^1].Source is { } item)
        {
            _held.Add((collection, taken[0].Place, item));
            _stored.Add(item);
        }
        else if (changes && called.Name.EndsWith("Range", StringComparison.Ordinal))
        {
            _groups.Join(taken[0].Place, taken[^1].Place);
        }
        return s_parts.Contains(called.Name) ? HeldIn(collection, taken[0]) : null;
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

    /// <param name="Source">The static field that the value comes from or is a part of; null for any other.</param>
    /// <param name="Place">See <see cref="ObjectGroups"/>.</param>
    private readonly record struct Value(FieldInfo? Source, object? Place);

    private sealed record Frame(MethodBase Method, Value[] Arguments, int Depth)
    {
        public List<Value> Stack { get; set; } = [];

        public Dictionary<int, Value> Locals { get; } = [];

        public Value Result { get; set; }

        /// <summary>Whether the current instruction may be skipped.</summary>
        public bool IsBranched { get; set; }
    }
}
