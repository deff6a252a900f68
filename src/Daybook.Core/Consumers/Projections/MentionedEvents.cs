using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Reactions;

namespace Daybook.Projections;

/// <summary>Finds the stored names of the event types that code mentions, in itself or in the application's methods that it may
/// call.</summary>
/// <param name="reader">The class of that code; null for a method without one.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class MentionedEvents(Type? reader)
{
    /// <summary>How many calls are followed: enough for a reader's helpers, without reading the whole application.</summary>
    private const int Depth = 8;

    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>Reading the code takes long, and tests open many books with the same readers.</summary>
    private static readonly ConditionalWeakTable<MemberInfo, EventUses> s_found = [];

    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly HashSet<Type> _mentioned = [];
    private readonly HashSet<Type> _tested = [];
    private readonly HashSet<Type> _listed = [];
    private readonly VisitedMembers _seen = new(steps: 50_000);
    private readonly Queue<(MethodBase Method, int Depth)> _open = [];
    private readonly Dictionary<Assembly, Type[]> _types = [];
    private bool _isComplete = true;
    private bool _isOneMethod;
    private bool _comparesTypes;
    private bool _testsForRawBody;

    public static EventUses UsesOf(MethodInfo reader) =>
        Remember(reader, () => new MentionedEvents(reader.DeclaringType) { _isOneMethod = true }.Find([reader]));

    public static EventUses UsesOf(Type reader) => Remember(reader, () => FindIn(reader));

    /// <summary>Returns a copy, because an <see cref="EventUses"/> keeps the events of a book, and with them its plugins.</summary>
    private static EventUses Remember(MemberInfo reader, Func<EventUses> find) => s_found.GetValue(reader, _ => find()) with { };

    private static EventUses FindIn(Type reader)
    {
        var methods = new List<MethodBase>();
        for (var type = reader; type is not null && type != typeof(object); type = type.BaseType)
            methods.AddRange([.. type.GetMethods(Declared), .. type.GetConstructors(Declared)]);
        var search = new MentionedEvents(reader);
        // A container may supply a subclass in place of a registered reaction.
        search._isComplete = reader.IsSealed || !reader.IsAssignableTo(typeof(IReaction))
            || !search.TypesOf(reader.Assembly).Any(type => type.IsSubclassOf(reader));
        return search.Find(methods);
    }

    private EventUses Find(IEnumerable<MethodBase> methods)
    {
        foreach (var method in methods)
            Follow(method, 0);
        while (_open.TryDequeue(out var next))
        {
            try
            {
                Read(next.Method, next.Depth);
            }
            catch (Exception e) when (e is IOException or TypeLoadException or MissingMemberException or ArgumentException
                or InvalidOperationException)
            {
                _isComplete = false; // it needs an assembly that is not there, or was made at run time and shows no code
            }
        }
        var listed = _comparesTypes ? _listed : [];
        _tested.UnionWith(listed);
        return new(_names, _mentioned, _tested)
        {
            IsComplete = _isComplete && !_seen.IsExceeded, Listed = listed, TestsForRawBody = _testsForRawBody,
        };
    }

    private void Read(MethodBase method, int depth)
    {
        foreach (var step in method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethods(Declared) ?? [])
            Follow(step, depth);
        foreach (var parameter in method.GetParameters()) // an overload that is found at run time need not use its event
            Note(parameter.ParameterType);
        var tested = TestedBy(method).ToList();
        _testsForRawBody |= tested.Contains(typeof(RecordedEvent));
        _tested.UnionWith(tested);
        if (depth == 0) // the reader's own overloads
            _tested.UnionWith(method.GetParameters().Select(parameter => parameter.ParameterType));
        _names.UnionWith(CodeReader.TextsOf(method).Where(EngineEvents.Has));
        var members = CodeReader.MembersOf(method, withTypes: true).ToList();
        var escapes = new EventEscapes(_isOneMethod ? null : reader, assembly => TypesOf(assembly).Length > 0);
        _comparesTypes |= escapes.ComparesTypes([.. members.OfType<MethodInfo>()]);
        _listed.UnionWith(CodeReader.Read(method).Where(each => each.Code == ILOpCode.Ldtoken)
            .Select(each => CodeReader.Resolve(method, each)).OfType<Type>());
        _isComplete &= !escapes.AreIn([.. members.OfType<MethodInfo>()])
            && (depth < Depth || members.SelectMany(ReachedBy).All(_seen.Contains));
        foreach (var member in members)
        {
            Note(member as Type ?? member.DeclaringType);
            foreach (var argument in member is MethodInfo { IsGenericMethod: true } generic ? generic.GetGenericArguments() : [])
                Note(argument);
            foreach (var reached in depth < Depth ? ReachedBy(member) : [])
                Follow(reached, depth + 1);
        }
    }

    /// <summary>The types that a method expects events to have: in patterns, casts, <c>OfType</c>, and calls like <c>On&lt;T&gt;</c>.
    /// Creating or deserializing an event is no such use.</summary>
    private IEnumerable<Type> TestedBy(MethodBase method) => CodeReader.Read(method)
        .SelectMany(each => each switch
        {
            { Code: ILOpCode.Isinst or ILOpCode.Castclass or ILOpCode.Unbox_any } => [(Type)CodeReader.Resolve(method, each)],
            { Kind: OperandType.InlineMethod } when CodeReader.Resolve(method, each) is MethodInfo { IsGenericMethod: true } called
                && (called.Name == nameof(Enumerable.OfType) || (TypesOf(called.Module.Assembly).Length > 0 && TestsItsArgument(called)))
                => called.GetGenericArguments(),
            _ => Type.EmptyTypes,
        });

    /// <summary>Whether a generic method takes a callback for its type argument, or tests for that type itself.</summary>
    private static bool TestsItsArgument(MethodInfo called)
    {
        var open = called.GetGenericMethodDefinition();
        return open.GetParameters().Any(each => each.ParameterType.IsAssignableTo(typeof(Delegate))
                && each.ParameterType.GenericTypeArguments.Any(argument => argument.IsGenericMethodParameter))
            || CodeReader.Read(open).Any(each => each.Code == ILOpCode.Isinst
                && CodeReader.Resolve(open, each) is Type { IsGenericMethodParameter: true });
    }

    /// <summary>The application's code that may run when a member is used.</summary>
    private IEnumerable<MethodBase> ReachedBy(MemberInfo member) => member switch
    {
        _ when member.DeclaringType is not { } owner || TypesOf(owner.Assembly).Length == 0 => [],
        MethodInfo { IsVirtual: true, IsFinal: false } called when !called.DeclaringType!.IsAssignableFrom(reader) =>
            OverridesOf(called).Append(called),
        MethodBase called => [called],
        FieldInfo { IsStatic: true, DeclaringType.TypeInitializer: { } initializer } => [initializer],
        FieldInfo { IsStatic: false } field when field.FieldType.GetElementType() == typeof(Type)
            || field.FieldType.GenericTypeArguments.Contains(typeof(Type)) => field.DeclaringType!.GetConstructors(Declared),
        _ => [],
    };

    private IEnumerable<MethodBase> OverridesOf(MethodInfo called) =>
        from type in TypesOf(called.Module.Assembly).Union(reader is null ? [] : TypesOf(reader.Assembly))
        where called.DeclaringType!.IsAssignableFrom(type)
        from method in type.GetMethods(Declared)
        where method.Name == called.Name || method.Name.EndsWith($".{called.Name}", StringComparison.Ordinal)
        select (MethodBase)method;

    /// <summary>None for the engine, and for a library that does not reference Daybook.</summary>
    private Type[] TypesOf(Assembly assembly)
    {
        if (_types.TryGetValue(assembly, out var types))
            return types;
        var daybook = typeof(EventTypeAttribute).Assembly.GetName().Name;
        var isOfApplication = assembly == reader?.Assembly
            || (assembly != typeof(MentionedEvents).Assembly && assembly.GetReferencedAssemblies().Any(name => name.Name == daybook));
        try
        {
            return _types[assembly] = isOfApplication ? assembly.GetTypes() : [];
        }
        catch (ReflectionTypeLoadException e)
        {
            return _types[assembly] = [.. e.Types.OfType<Type>()];
        }
    }

    private void Follow(MethodBase method, int depth)
    {
        if (_seen.Add(method))
            _open.Enqueue((method, depth));
    }

    private void Note(Type? type)
    {
        if (type is not null)
            _mentioned.Add(type);
        if (type?.GetCustomAttribute<EventTypeAttribute>() is { } attribute)
            _names.Add(attribute.Name);
        foreach (var argument in type?.GenericTypeArguments ?? [])
            Note(argument);
    }
}
