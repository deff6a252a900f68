using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Finds a static default, such as <c>Limits.Default</c>, that a state starts from and then changes. One aggregate would change all others.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class StaticTemplates
{
    /// <summary>Each finding is a sentence with its remedy.</summary>
    /// <param name="state">The state type.</param>
    /// <param name="handlers">The handlers that take it. Their copies of the state share its static instances.</param>
    public static IEnumerable<string> Findings(Type state, IEnumerable<MethodBase> handlers)
    {
        var origin = new CodeOrigin();
        if (!origin.IsOwn(state) || new ImmutableTypes().IsShared(state))
            return [];
        var own = StoredMembers.Hierarchy(state).Where(origin.IsOwn)
            .SelectMany(type => type.GetMembers(CodeDigest.Declared)).OfType<MethodBase>()
            .Where(method => method is not ConstructorInfo { IsStatic: true });
        return
            from source in new StaticFlow(origin, [state, .. DeclaredParts.Of(state)]).ChangedBy([.. own, .. handlers])
            select $"'{state}' holds {source.DeclaringType!.Name}.{StoredMembers.NameOf(source)}, and its code or a handler changes that " +
                "object, which all aggregates share. Give each state a new object, or make that class immutable.";
    }
}
