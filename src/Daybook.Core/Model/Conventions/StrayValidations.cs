using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Finds a validation of a command that is not in the class of its handler, and that nothing calls. The analyzer's
/// <c>UncalledMethods</c> does the same.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class StrayValidations
{
    private static readonly ConditionalWeakTable<Assembly, ILookup<Type, MethodInfo>> s_byTaken = [];

    /// <summary>Each finding is a sentence with its remedy.</summary>
    /// <param name="binding">A handler with a method.</param>
    /// <param name="scanned">The assemblies that were searched for handlers.</param>
    public static IEnumerable<string> Findings(CommandBinding binding, IEnumerable<Assembly> scanned)
    {
        var declarer = binding.Method!.DeclaringType!;
        Assembly[] searched = [.. scanned.Append(declarer.Assembly).Append(binding.CommandType.Assembly).Distinct()];
        return
            from assembly in searched
            where !CodeOrigin.IsPlatform(assembly.GetName())
            from method in s_byTaken.GetValue(assembly, Search)[binding.CommandType]
            where !declarer.IsAssignableTo(method.DeclaringType) && IsMeantFor(binding, method)
            where !HasHandler(method.DeclaringType!, binding.CommandType)
            where !Callers.Exist(method, Assembly.GetEntryAssembly() is { } entry ? [.. searched, entry] : searched)
            select $"{method.DeclaringType!.Name}.{method.Name} is never called, so it does not check '{binding.CommandType.Name}'. " +
                $"Make it a public static method of {declarer.Name}, call it from the handler, or remove it.";
    }

    /// <summary>A method that knows neither decisions nor states may serve another library, or a client.</summary>
    private static bool IsMeantFor(CommandBinding binding, MethodInfo method) => method.ReturnType.IsAssignableTo(typeof(Decision))
        || (Validations.IsValidation(method)
            && method.GetParameters().Any(taken => binding.Aggregates.Any(each => each.StateType == taken.ParameterType)));

    /// <summary>Such a class is checked with its handler, if that is registered.</summary>
    private static bool HasHandler(Type type, Type command) => AssemblyTypes.ByBase(type.Assembly)[type].Append(type)
        .SelectMany(each => each.GetMethods(CodeDigest.Declared))
        .Any(method => method.Name == "Handle" && method.GetParameters().FirstOrDefault()?.ParameterType == command);

    private static ILookup<Type, MethodInfo> Search(Assembly assembly) => AssemblyTypes.Of(assembly)
        .SelectMany(type => type.GetMethods(CodeDigest.Declared))
        .Where(method => method is { Name: "Validate" or "Before", IsVirtual: false })
        .SelectMany(TakenBy, (method, type) => (Method: method, Type: type))
        .ToLookup(each => each.Type, each => each.Method);

    private static Type[] TakenBy(MethodInfo method)
    {
        try
        {
            var taken = method.GetParameters().Select(parameter => parameter.ParameterType);
            return [.. method.IsStatic ? taken : taken.Append(method.DeclaringType!)];
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            return []; // it needs an assembly that is not deployed
        }
    }
}
