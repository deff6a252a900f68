using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Finds handlers: public static methods named <c>Handle</c> that return a <see cref="Decision"/> or a <see cref="Decision{TResult}"/>.
/// Other methods of that name may be helpers, and are left out. Where there is nothing but those, they are refused.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class HandlerFinder
{
    public const string Preparing =
        "Fetch the data it needs in a class that implements IPrepare<TCommand, TResult>, and take the result as a [Prepared] parameter";

    private const BindingFlags All =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>The handlers of all types of an assembly, private ones left out.</summary>
    /// <param name="assembly">The assembly.</param>
    /// <param name="mistakes">Receives the handlers that cannot be used.</param>
    public static FoundHandlers In(Assembly assembly, ModelMistakes mistakes) => Sort(
        [.. assembly.GetTypes().Where(EventTypes.IsVisible)
            .SelectMany(type => type.GetMethods(All))
            .Where(method => method.Name is "Handle" or "HandleAsync" && (Decides(method) || MeansEvents(method) || IsMarked(method)))],
        type => type is { IsVisible: true, IsClass: true }, isOneClass: false, mistakes);

    /// <summary>The handlers of one class, inherited ones included.</summary>
    public static FoundHandlers In(Type type, ModelMistakes mistakes)
    {
        ArgumentNullException.ThrowIfNull(type);
        var methods = StoredMembers.Hierarchy(type).SelectMany(t => t.GetMethods(All))
            .Where(method => !method.Name.Contains('.')).ToArray();
        var named = Array.FindAll(
            methods, method => method.Name == "Handle" || (method.Name == "HandleAsync" && (Decides(method) || MeansEvents(method))));
        if (named.Length == 0 && methods.Where(Decides).Select(method => $"'{method.Name}'").ToArray() is not [] and var others)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{NoneIn(type)} It has {string.Join(", ", others)}; rename the handler methods to Handle.");
        return Sort(named, declaring => declaring == type, isOneClass: true, mistakes);
    }

    /// <summary>The queries that some types declare.</summary>
    /// <exception cref="DaybookException">One cannot be used.</exception>
    public static MethodInfo[] QueriesIn(IEnumerable<Type> types) =>
    [
        .. types.SelectMany(type => type.GetMethods(All)).Where(IsQuery).Select(method =>
            method.ReturnType == typeof(void) || method.ReturnType.GetMethod(nameof(Task.GetAwaiter)) is not null || Decides(method)
                ? throw HandlerCode.Wrong(method, "a query must return its result directly")
                : method),
    ];

    /// <summary>Whether a method takes a command and a state, and returns events instead of a decision.</summary>
    public static bool ReturnsEvents(MethodInfo method) =>
        method is { Name: "Handle", IsPublic: true, IsStatic: true, ContainsGenericParameters: false }
        && !Decides(method) && HandlerReturn.AreEvents(method.ReturnType) && TakesCommandAndState(method);

    /// <summary>Whether a method returns a decision, directly or after waiting.</summary>
    public static bool Decides(MethodInfo method) => IsDecision(method.ReturnType)
        || (method.ReturnType is { IsGenericType: true } type && type.GetGenericArguments() is [var only] && IsDecision(only));

    /// <summary>The folds of the type that a parameter takes one or several of.</summary>
    public static FoldForms FormsOf(ParameterInfo parameter) =>
        new(parameter.ParameterType is { IsInterface: true, GenericTypeArguments: [.., var state] } ? state : parameter.ParameterType);

    public static bool IsQuery(MethodBase method) => method is { Name: "Read", IsPublic: true, IsStatic: true }
        && method.GetParameters().Skip(1).Any(parameter => LookedUpBy(parameter) is not null);

    /// <summary>The state type of an <see cref="IAggregates{TState}"/> parameter; null for any other parameter.</summary>
    public static Type? LookedUpBy(ParameterInfo parameter) =>
        parameter.ParameterType is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(IAggregates<>)
            ? type.GenericTypeArguments[0]
            : null;

    /// <summary>The sentence for a class without handlers.</summary>
    public static string NoneIn(Type type) => $"'{type}' has no handler: no public static Decision Handle(command, state, …).";

    /// <summary>The result that a <see cref="Decision{TResult}"/> has beside its events; null for another type.</summary>
    public static Type? ResultOf(Type decision) =>
        decision.IsGenericType && decision.GetGenericTypeDefinition() == typeof(Decision<>) ? decision.GetGenericArguments()[0] : null;

    /// <summary>Whether a type is that of a decision, with a result or without.</summary>
    public static bool IsDecision(Type type) => type == typeof(Decision) || ResultOf(type) is not null;

    /// <param name="methods">The methods that look like handlers.</param>
    /// <param name="isPrimary">Whether a type is one whose public static <c>Handle</c> methods are certainly meant as handlers.</param>
    /// <param name="isOneClass">Whether their class was registered by name, and so must have a handler.</param>
    /// <param name="mistakes">Receives those that are meant as handlers, and cannot be used.</param>
    private static FoundHandlers Sort(MethodInfo[] methods, Func<Type, bool> isPrimary, bool isOneClass, ModelMistakes mistakes)
    {
        var direct = Array.FindAll(methods, ReturnsEvents);
        methods = [.. methods.Except(direct)];
        var certain = Array.FindAll(methods, method => method is { Name: "Handle", IsPublic: true, IsStatic: true }
            && IsDecision(method.ReturnType) && isPrimary(method.DeclaringType!));
        if (certain.Length == 0)
            certain = Array.FindAll(methods, method => WhyUnusable(method) is null) is var usable && usable.Length + direct.Length > 0
                ? usable
                : methods;
        mistakes.AddRange(certain.Concat(methods.Where(IsMarked)).Select(Refusal).OfType<string>());
        return new([.. certain.Where(method => WhyUnusable(method) is null)], [.. methods.Except(certain).Concat(direct).Select(method =>
            (method, Refusal(method) ?? (isOneClass && certain is [] ? null : HandlerIntent.Doubt(method, certain))))]);
    }

    /// <summary>Whether it must be usable. An assembly's attribute is not enough, since that may have other libraries' handlers.</summary>
    private static bool IsMarked(MethodInfo method) => method.IsDefined(typeof(DaybookHandlerAttribute))
        || (method.IsPublic && method.DeclaringType!.IsDefined(typeof(DaybookHandlerAttribute)));

    private static string? Refusal(MethodInfo method) =>
        WhyUnusable(method) is { } why ? $"The handler {method.DeclaringType}.{method.Name} cannot be used: {why}." : null;

    private static string? WhyUnusable(MethodInfo method)
    {
        if (!IsDecision(method.ReturnType) && !ReturnsEvents(method))
            return Decides(method) || method.ReturnType.Name.StartsWith("Task", StringComparison.Ordinal)
                || method.ReturnType.Name.StartsWith("ValueTask", StringComparison.Ordinal)
                ? $"it is asynchronous; a handler decides from its command and states alone, so return Decision. {Preparing}, or rename " +
                    "the method if it is not a handler"
                : HandlerReturn.AreEvents(method.ReturnType)
                ? "to return events, it must be public and static, and take the command and then a state (nullable to create one). The " +
                    "state needs a public constructor, Create or Apply whose parameter type has [EventType]"
                : $"it returns {method.ReturnType.Name}; return Decision, or rename it if it is not a handler. To return events, declare " +
                    "their type, a tuple of event types, or object[]";
        if (method.Name != "Handle")
            return "it waits for nothing; call it Handle";
        if (!method.IsStatic)
            return $"it is an instance method; make it static. {Preparing}";
        if (!method.IsPublic)
            return "it is not public; make it public, or rename it if it is not a handler";
        if (method.IsGenericMethodDefinition || method.DeclaringType!.ContainsGenericParameters)
            return "it is generic; write one handler for each command type";
        return method.GetParameters().Select(WhyUnusable).FirstOrDefault(why => why is not null);
    }

    private static string? WhyUnusable(ParameterInfo parameter)
    {
        if (parameter.ParameterType.IsByRef || parameter.ParameterType.IsByRefLike || parameter.ParameterType.IsPointer)
            return $"its parameter '{parameter.Name}' is passed by reference; pass it by value";
        return parameter.IsDefined(typeof(ParamArrayAttribute))
            ? $"its parameter '{parameter.Name}' is a params array; name each aggregate, or take an IReadOnlyDictionary of them"
            : null;
    }

    /// <summary>Whether a method takes a command and a state, and returns events, directly or after waiting.</summary>
    private static bool MeansEvents(MethodInfo method) => !method.ContainsGenericParameters && TakesCommandAndState(method)
        && HandlerReturn.AreEvents(
            method.ReturnType is { Name: "Task`1" or "ValueTask`1", GenericTypeArguments: [var awaited] } ? awaited : method.ReturnType);

    private static bool TakesCommandAndState(MethodInfo method) => method.GetParameters() is [var command, .. var others]
        && !EventTypes.IsNamed(command.ParameterType)
        && others.Any(each => FormsOf(each) is { IsState: true } or { WithEnvelope: not null });
}

/// <summary>The methods of a class or an assembly that look like handlers.</summary>
/// <param name="Certain">Those that are meant as handlers.</param>
/// <param name="Possible">Those that may be helpers, each with the reason why it cannot be a handler, or with null.</param>
internal sealed record FoundHandlers(MethodInfo[] Certain, (MethodInfo Method, string? Refusal)[] Possible);
