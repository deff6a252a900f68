using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Keeps the <c>Handle</c> methods that 0.4.0 skipped from becoming handlers, which a gateway would serve. Such a method counts only with
/// something that no program of that release has. The analyzer's <c>Conventions.IsIntended</c> does the same.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class HandlerIntent
{
    /// <summary>Why a usable method is not taken for a handler; null if it is.</summary>
    /// <param name="method">A method that is not certainly a handler.</param>
    /// <param name="certain">Those that are, in the same class or assembly.</param>
    public static string? Doubt(MethodInfo method, MethodInfo[] certain) =>
        !(HandlerFinder.ReturnsEvents(method) || HasNewParameter(method) || HasCompositeKey(method)) || IsDeclared(method)
        || certain.Any(other => other.DeclaringType == method.DeclaringType && HasNewParameter(other))
            ? null
            : $"The method {method.DeclaringType!.Name}.Handle for '{method.GetParameters()[0].ParameterType.Name}' is skipped, because " +
                "it may be a helper. If it is a handler, mark it, its class or its assembly with [DaybookHandler]. Otherwise rename it.";

    /// <summary>Whether a method is marked as a handler, or takes what only a handler can.</summary>
    public static bool IsDeclared(MethodInfo method) => method.GetParameters().Any(each => HandlerFinder.LookedUpBy(each) is not null)
        || new ICustomAttributeProvider[] { method, method.DeclaringType!, method.Module.Assembly }
            .Any(place => place.IsDefined(typeof(DaybookHandlerAttribute), inherit: false));

    /// <summary>Whether it takes a lookup, a plain class, or a state whose key property ends with <c>Id</c>.</summary>
    private static bool HasNewParameter(MethodInfo method) => StatesOf(method).Any(state => HandlerFinder.LookedUpBy(state) is not null
        || HandlerFinder.FormsOf(state) is { IsState: true, IsPlainClass: true }
        || (!state.IsDefined(typeof(KeyedByAttribute)) && !state.IsDefined(typeof(FixedKeyAttribute))
            && PropertyOf(method, state.Name) is null && PropertyOf(method, state.Name + "Id") is not null));

    private static bool HasCompositeKey(MethodInfo method) => StatesOf(method)
        .SelectMany(state => state.ParameterType is { IsInterface: true, GenericTypeArguments: [var key, _] } ? [key]
            : (state.GetCustomAttribute<KeyedByAttribute>()?.Properties ?? [state.Name!]).Select(name => PropertyOf(method, name)))
        .Any(key => key is not null && KeyInspector.PartsOf(Nullable.GetUnderlyingType(key) ?? key) is not null);

    private static IEnumerable<ParameterInfo> StatesOf(MethodInfo method) => method.GetParameters().Skip(1)
        .Where(each => each.ParameterType != typeof(CommandContext) && !each.IsDefined(typeof(PreparedAttribute)));

    private static Type? PropertyOf(MethodInfo method, string? name) => Array.Find(
        method.GetParameters()[0].ParameterType.GetProperties(BindingFlags.Public | BindingFlags.Instance),
        property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.PropertyType;
}
