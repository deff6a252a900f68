using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>
/// Finds the members of a state that fold events. A state with <c>Create</c> and without <c>void Apply</c> may use constructors and static
/// methods as helpers, so those do not count there. The analyzer's <c>FoldSymbols</c> does the same.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class FoldForms
{
    private const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    private readonly Type _state;
    private readonly MethodInfo[] _named;

    public FoldForms(Type state)
    {
        _state = state;
        _named = [.. Inherited(state).Where(each => each.Name == "Apply" || (each.Name == "Create" && each.DeclaringType == state))];
        var usable = _named.Where(method => WhyUnusable(method, state) is null).ToLookup(method => method.Name);
        IsPlainClass = !usable["Create"].Any() || usable["Apply"].Any(method => method.ReturnType == typeof(void));
        Applies =
        [
            .. usable["Apply"],
            .. _named.Where(method => IsStaticApply(method) && (IsPlainClass
                || (!IsHelper(method, state) && method.GetParameters()[1].ParameterType == state))),
        ];
        IsPlainClass |= Array.Exists(Applies, method => method.ReturnType == typeof(void));
        var constructors = IsPlainClass && !state.IsAbstract ? state.GetConstructors(All & ~BindingFlags.Static) : [];
        Creates =
        [
            .. usable["Create"],
            .. constructors.Where(each => each.IsPublic && each.GetParameters() is [var only] && IsFolded(only.ParameterType)),
        ];
        if (Creates is [] && Array.Exists(Applies, method => method.IsStatic || method.ReturnType == typeof(void)))
            Empty = Array.Find(constructors, each => each.GetParameters() is []);
    }

    /// <summary>Whether the state changes in place, or is created by a constructor.</summary>
    public bool IsPlainClass { get; }

    /// <summary>The methods and constructors for a first event. Of two for one event, the first counts.</summary>
    public MethodBase[] Creates { get; }

    /// <summary>The methods for later events. Of two for one event, the first counts.</summary>
    public MethodInfo[] Applies { get; }

    /// <summary>If nothing takes a first event: the constructor of the state that it is applied to.</summary>
    public ConstructorInfo? Empty { get; }

    /// <summary>Whether an event with a stable name creates the state.</summary>
    public bool IsState => (Empty is null ? Creates : Applies).Any(member => IsFolded(EventOf(member, _state)));

    /// <summary>The static methods that would be folds if they took the event first. 0.4.0 ignored them.</summary>
    public IEnumerable<MethodInfo> Reversed => _named.Except(Applies).Where(method => IsStaticApply(method) && !IsHelper(method, _state));

    public static Type EventOf(MethodBase member, Type? state) =>
        member.GetParameters() is var all && all[^1].ParameterType == state ? all[0].ParameterType : all[^1].ParameterType;

    public static bool IsFolded(Type type) => EventTypes.IsEvent(type) || EventTypes.DerivedFrom(type).Any();

    /// <exception cref="DaybookException">A method looks like a fold, but cannot be called.</exception>
    public void Check()
    {
        foreach (var method in _named.Except(Applies).OrderByDescending(method => method.Name, StringComparer.Ordinal))
        {
            if (WhyUnusable(method, _state) is { } why && IsMeantToFold(method) && !IsHelper(method, _state))
                throw new DaybookException(ErrorCode.InvalidArgument, $"The method '{Signature(method)}' of '{_state}' {why}.");
        }
    }

    private bool IsStaticApply(MethodInfo method) =>
        method is { Name: "Apply", IsStatic: true, IsPublic: true, IsGenericMethodDefinition: false }
        && method.GetParameters() is [var first, var second] && (first.ParameterType == _state) != (second.ParameterType == _state)
        && IsFolded(EventOf(method, _state)) && (method.ReturnType == typeof(void) || _state.IsAssignableFrom(method.ReturnType));

    /// <summary>Methods of the type and its bases, the most derived first.</summary>
    private static IEnumerable<MethodInfo> Inherited(Type state) =>
        StoredMembers.Hierarchy(state).SelectMany(type => type.GetMethods(All | BindingFlags.DeclaredOnly));

    private static string? WhyUnusable(MethodInfo method, Type state)
    {
        var needsStatic = method.Name == "Create";
        if (method.IsStatic != needsStatic)
            return needsStatic
                ? "must be static, since it creates the initial state"
                : "must not be static, unless it is public and takes the event and the state";
        if (!method.IsPublic)
            return "is not public; make it public";
        if (method.IsGenericMethodDefinition)
            return "is generic; write one method for each event type, or for a base type of them";
        if (method.GetParameters() is not [var only])
            return "must take one event and nothing else";
        if (only.ParameterType.IsByRef || only.ParameterType.IsByRefLike || only.ParameterType.IsPointer)
            return "must take its event by value";
        if (method.IsDefined(typeof(AsyncStateMachineAttribute)) && method.ReturnType == typeof(void))
            return "must not be async";
        return state.IsAssignableFrom(method.ReturnType) || (!needsStatic && method.ReturnType == typeof(void))
            ? null
            : $"must return the new {state.Name}{(needsStatic ? "" : " or void")}, not {method.ReturnType.Name}";
    }

    /// <summary>Whether a method that cannot be used was written to fold an event:
    /// then leaving it out would be a fault that nobody sees.</summary>
    private static bool IsMeantToFold(MethodInfo method)
    {
        if (method.GetParameters() is not [var first, ..])
            return false;
        var type = first.ParameterType.HasElementType ? first.ParameterType.GetElementType()! : first.ParameterType;
        var isPublicApply = method is { Name: "Apply", IsPublic: true, IsStatic: false, IsGenericMethodDefinition: false };
        return type.IsGenericMethodParameter || IsFolded(type) || (isPublicApply && method.GetParameters().Length == 1);
    }

    /// <summary>Whether the state folds the method's event with another method, or calls the method itself.</summary>
    private static bool IsHelper(MethodInfo method, Type state)
    {
        if (method is { Name: "Apply", IsPublic: true, IsStatic: false } && method.GetParameters().Length == 1)
            return false;
        var (all, @event) = (Inherited(state).ToArray(), method.GetParameters()[0].ParameterType);
        @event = @event == state ? EventOf(method, state) : @event;
        return all.Any(other => other.Name is "Create" or "Apply" && WhyUnusable(other, state) is null
                && other.GetParameters()[0].ParameterType == @event)
            || all.Concat(state.GetNestedTypes(All).SelectMany(Inherited)).Concat<MethodBase>(state.GetConstructors(All))
                .Where(caller => caller != method).SelectMany(caller => CodeReader.MembersOf(caller))
                .Any(method.HasSameMetadataDefinitionAs);
    }

    private static string Signature(MethodInfo method) =>
        $"{method.ReturnType.Name} {method.Name}({string.Join(", ", method.GetParameters().Select(p => p.ParameterType.Name))})";
}
