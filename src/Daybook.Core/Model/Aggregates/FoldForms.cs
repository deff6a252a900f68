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
                || (!IsHelper(method, state) && ParametersOf(method)[1].ParameterType == state))),
        ];
        IsPlainClass |= Array.Exists(Applies, method => method.ReturnType == typeof(void));
        var constructors = IsPlainClass && !state.IsAbstract ? state.GetConstructors(All & ~BindingFlags.Static) : [];
        Creates =
        [
            .. usable["Create"],
            .. constructors.Where(each => each.IsPublic && ParametersOf(each) is [var only] && IsFolded(only.ParameterType)),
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

    /// <summary>Whether one of the folds takes an <see cref="EventContext"/>.</summary>
    public bool TakesContext => Creates.Concat(Applies).Any(member => ParametersOf(member).Length < member.GetParameters().Length);

    /// <summary>A public method that takes Marten's <c>IEvent</c> in place of a fold, or a constructor if nothing else creates the state.
    /// </summary>
    public MethodBase? WithEnvelope => _named.Where(method => method.IsPublic && ForeignMarks.TakesEnvelope(method))
        .Where(method => ParametersOf(method).Length == 1 || !IsHelper(method, _state)).Concat<MethodBase>(
            Creates is [] && Empty is null ? _state.GetConstructors().Where(ForeignMarks.TakesEnvelope) : []).FirstOrDefault();

    /// <summary>The parameters of a fold, without a last one for the <see cref="EventContext"/>.</summary>
    public static ParameterInfo[] ParametersOf(MethodBase member) =>
        member.GetParameters() is var all && all is [_, .., var last] && last.ParameterType == typeof(EventContext) ? all[..^1] : all;

    /// <summary>Whether another method or a constructor of the state refers to a method.</summary>
    public static bool IsCalledByState(MethodInfo method, Type state) => Inherited(state)
        .Concat(state.GetNestedTypes(All).SelectMany(Inherited)).Concat<MethodBase>(state.GetConstructors(All))
        .Where(caller => caller != method).SelectMany(caller => CodeReader.MembersOf(caller)).Any(method.HasSameMetadataDefinitionAs);

    public static Type EventOf(MethodBase member, Type? state) =>
        ParametersOf(member) is var all && all[^1].ParameterType == state ? all[0].ParameterType : all[^1].ParameterType;

    public static bool IsFolded(Type type) => EventTypes.IsEvent(type) || EventTypes.DerivedFrom(type).Any();

    /// <exception cref="DaybookException">A method looks like a fold, but cannot be called.</exception>
    public void Check()
    {
        if (WithEnvelope is { } enveloped)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{(enveloped.IsConstructor ? "A constructor" : enveloped.Name)} of '{_state}' {ForeignMarks.EnvelopeRemedy}.");
        foreach (var method in _named.Except(Applies).OrderByDescending(method => method.Name, StringComparer.Ordinal))
        {
            if (WhyUnusable(method, _state) is { } why && IsMeantToFold(method) && !IsHelper(method, _state))
                throw new DaybookException(ErrorCode.InvalidArgument, $"The method '{Signature(method)}' of '{_state}' {why}.");
        }
    }

    private bool IsStaticApply(MethodInfo method) =>
        method is { Name: "Apply", IsStatic: true, IsPublic: true, IsGenericMethodDefinition: false }
        && ParametersOf(method) is [var first, var second] && (first.ParameterType == _state) != (second.ParameterType == _state)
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
        if (ParametersOf(method) is not [var only])
            return "must take one event and nothing else, apart from an EventContext";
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
        if (ParametersOf(method) is not [var first, ..])
            return false;
        var type = first.ParameterType.HasElementType ? first.ParameterType.GetElementType()! : first.ParameterType;
        var isPublicApply = method is { Name: "Apply", IsPublic: true, IsStatic: false, IsGenericMethodDefinition: false };
        return type.IsGenericMethodParameter || IsFolded(type) || (isPublicApply && ParametersOf(method).Length == 1);
    }

    /// <summary>Whether the state folds the method's event with another method, or calls the method itself.</summary>
    private static bool IsHelper(MethodInfo method, Type state)
    {
        if (method is { Name: "Apply", IsPublic: true, IsStatic: false } && ParametersOf(method).Length == 1)
            return false;
        var all = Inherited(state).ToArray();
        var @event = ParametersOf(method)[0].ParameterType;
        @event = @event == state ? EventOf(method, state) : @event;
        return all.Any(other => other.Name is "Create" or "Apply" && WhyUnusable(other, state) is null
                && ParametersOf(other)[0].ParameterType == @event)
            || IsCalledByState(method, state);
    }

    private static string Signature(MethodInfo method) =>
        $"{method.ReturnType.Name} {method.Name}({string.Join(", ", method.GetParameters().Select(p => p.ParameterType.Name))})";
}
