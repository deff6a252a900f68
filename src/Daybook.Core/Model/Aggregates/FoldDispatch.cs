using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Reads the code that the folds of a state run, to tell whether a fold for a base type can treat one event specially.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class FoldDispatch
{
    /// <summary>Whether the code names one of the event types or the method, or cannot be read to its end.</summary>
    public static bool MayHandle(Type state, Type[] events, string method)
    {
        var origin = new CodeOrigin();
        var seen = new HashSet<(Module, int)>();
        var budget = new WalkBudget();
        var own = StoredMembers.Hierarchy(state).SelectMany(type => type.GetMembers(CodeDigest.Declared)).OfType<MethodBase>().ToArray();
        var open = new Stack<MethodBase>(own.Where(each => each is ConstructorInfo or { Name: "Apply" or "Create" or "ShouldDelete" }));
        try
        {
            while (open.TryPop(out var next))
            {
                if (!origin.IsOwn(next.DeclaringType) || !seen.Add((next.Module, next.MetadataToken)))
                    continue;
                if (!budget.TryEnter(next) || CodeReader.TextsOf(next).Contains(method))
                    return true;
                foreach (var member in CodeReader.MembersOf(next, withTypes: true))
                {
                    if (events.Contains(member) || (member is MethodInfo called && IsIndirect(called, state, origin)))
                        return true;
                    foreach (var reached in ReachedBy(member, own))
                        open.Push(reached);
                }
            }
            return false;
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            return true;
        }
    }

    /// <summary>A method with its overrides in the state, or the initializer of a static field.</summary>
    private static IEnumerable<MethodBase> ReachedBy(MemberInfo member, MethodBase[] own) => member switch
    {
        MethodBase { IsVirtual: true } called => own.Where(each => each.IsVirtual && each.Name == called.Name).Append(called),
        MethodBase called => [called],
        FieldInfo { IsStatic: true, DeclaringType.TypeInitializer: { } initializer } => [initializer],
        _ => [],
    };

    /// <summary>Reflection over methods, or a delegate or virtual method that can be given the state.</summary>
    private static bool IsIndirect(MethodInfo called, Type state, CodeOrigin origin)
    {
        if (called.DeclaringType!.Namespace is "System" or "System.Reflection"
            && (called.Name.Contains("Method", StringComparison.Ordinal) || called.Name is "GetMembers" or "InvokeMember"))
            return true;
        var isOpen = called.DeclaringType.IsSubclassOf(typeof(Delegate)) || (called.IsVirtual && origin.IsOwn(called.DeclaringType));
        return isOpen && called.GetParameters().Select(each => each.ParameterType)
            .Any(type => type.IsAssignableFrom(state) || type.IsGenericParameter);
    }
}
