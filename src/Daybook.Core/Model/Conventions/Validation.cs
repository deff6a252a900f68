using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Runs before a handler, with its command and its other arguments.</summary>
/// <returns>Null to call the handler.</returns>
internal delegate Rejection? Validation(object command, object?[] arguments, CommandContext context);

/// <summary>Calls the <c>Validate</c> and <c>Before</c> methods of a handler's class.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Optional)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Optional)]
internal static class Validations
{
    private const string Optional = "A member that was trimmed only leaves a rejection without its detail.";
    private const string Reason = "invalid";
    private const int Command = -1;
    private const int Context = -2;

    /// <summary>The one instance of <c>ProblemDetails</c> that means success; null if the program does not have Wolverine.</summary>
    private static readonly Lazy<object?> s_noProblems = new(() =>
        Type.GetType("Wolverine.Http.WolverineContinue, Wolverine.Http")?.GetProperty("NoProblems")?.GetValue(null));

    /// <summary>Whether its name and its return type are those of a validation.</summary>
    public static bool IsValidation(MethodInfo method) =>
        method is { Name: "Validate" or "Before", IsStatic: true, IsGenericMethod: false, ReturnType: var result }
        && (result == typeof(void) || result.IsAssignableTo(typeof(Decision)) || result.IsAssignableTo(typeof(IEnumerable<string>))
            || IsProblem(result) || (result.Name == "HandlerContinuation" && ForeignMarks.IsForeign(result)));

    /// <returns>Null if the method has a parameter that the handler cannot supply.</returns>
    public static Validation? Bind(MethodInfo method, MethodInfo handler)
    {
        var sources = Array.ConvertAll(method.GetParameters(), parameter => SourceOf(parameter, handler.GetParameters()));
        if (Array.Exists(sources, source => source is null))
            return null;
        return (command, arguments, context) => RejectionOf(method.Invoke(null, BindingFlags.DoNotWrapExceptions, null,
            Array.ConvertAll(sources, source => source == Command ? command : source == Context ? context : arguments[source!.Value]),
            null));
    }

    /// <summary>A parameter of a bound method that is declared as not null, although the handler's is nullable; null if none is.</summary>
    public static ParameterInfo? MayGetNull(MethodInfo method, MethodInfo handler)
    {
        if (!TypeReflection.IsSupported)
            return null;
        var nullability = new NullabilityInfoContext();
        var given = handler.GetParameters();
        return Array.Find(method.GetParameters(), parameter => SourceOf(parameter, given) is >= 0 and { } source
            && nullability.Create(parameter).WriteState == NullabilityState.NotNull
            && nullability.Create(given[source + 1]).WriteState == NullabilityState.Nullable);
    }

    /// <summary>Rejects a command whose expected version is not that of a state.</summary>
    public static Validation OfVersion(PropertyInfo expected, int argument, VersionMember actual) => (command, arguments, _) =>
    {
        var version = arguments[argument] is { } state ? actual.Get(state) : 0;
        long? wanted = expected.GetValue(command) switch { int small => small, long large => large, _ => null };
        return wanted is null || wanted == version ? null
            : Decision.Reject("version-mismatch", $"The command expects version {wanted}, but the aggregate is at version {version}.");
    };

    /// <returns>The index among the handler's arguments after the command, or one of the two constants.</returns>
    private static int? SourceOf(ParameterInfo parameter, ParameterInfo[] given)
    {
        if (parameter.ParameterType == typeof(CommandContext))
            return Context;
        var fitting = Array.FindAll(given, each => each.ParameterType.IsAssignableTo(parameter.ParameterType));
        var chosen = fitting is [var only] ? only : Array.Find(fitting, each => each.Name == parameter.Name);
        return chosen?.Position - 1;
    }

    private static Rejection? RejectionOf(object? result) => result switch
    {
        null or Decision { Count: 0, IsRejected: false } => null,
        Rejection rejection => rejection,
        Decision => throw new InvalidOperationException("its validation has emitted events; return a rejection or Decision.Nothing"),
        IEnumerable messages => messages.OfType<string>().ToArray() is [_, ..] all ? Decision.Reject(Reason, string.Join(' ', all)) : null,
        Enum continuation => continuation.ToString() == "Continue" ? null : Decision.Reject(Reason),
        _ => result == s_noProblems.Value ? null : Decision.Reject(Reason, TextOf(result, "Detail") ?? TextOf(result, "Title")),
    };

    private static string? TextOf(object problem, string name) => problem.GetType().GetProperty(name)?.GetValue(problem) as string;

    private static bool IsProblem(Type? type) =>
        type is not null && (type.FullName == "Microsoft.AspNetCore.Mvc.ProblemDetails" || IsProblem(type.BaseType));
}
