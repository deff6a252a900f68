using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Identifies the methods that a fold may call through <c>dynamic</c> or reflection: those of its state, its events and the types that it
/// names, whose name is a string in its code. They are no part of the fold's id, which stays as a <c>[HarmlessChange]</c> names it.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class LateBoundCode
{
    /// <param name="fold">The methods of the fold.</param>
    /// <param name="owners">Its state and the events.</param>
    /// <param name="isKept">Selects the methods that count.</param>
    /// <returns>Null if the code cannot be read.</returns>
    public static string? Describe(MethodBase[] fold, Type[] owners, Func<MethodBase, bool> isKept)
    {
        MethodBase[] called = [];
        while (ConstantArguments.In([.. fold, .. called], static _ => null) is { } code)
        {
            MethodBase[] found =
            [
                .. owners.Concat(code.Types).SelectMany(StoredMembers.Hierarchy).Distinct()
                    .Where(type => !CodeOrigin.IsPlatform(type.Assembly.GetName()))
                    .SelectMany(type => type.GetMethods(CodeDigest.Declared))
                    .Where(method => code.Literals.Contains(NameOf(method)) && !CodeOrigin.IsGenerated(method) && isKept(method)),
            ];
            if (found.Length == called.Length)
                return TypeShape.IdOf(CodeDigest.Of([.. found.Select(each => each.Module.Assembly)], digest => Describe(digest, found)));
            called = found;
        }
        return null;
    }

    private static string NameOf(MethodInfo method) =>
        method is { IsSpecialName: true, Name: ['g' or 's', 'e', 't', '_', .. var property] } ? property : method.Name;

    private static string Describe(CodeDigest digest, MethodBase[] methods)
    {
        var byRole = methods.Select(method => (Method: method, Role: $"{digest.Members.NameOf(method.DeclaringType!)} {method.Name} " +
            string.Join(',', method.GetParameters().Select(parameter => digest.Members.NameOf(parameter.ParameterType)))));
        foreach (var (method, role) in byRole.OrderBy(each => each.Role, StringComparer.Ordinal))
            digest.Add(role, method);
        return digest.Finish();
    }
}
