using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>
/// Finds a static default, such as <c>Limits.Default</c>, that a state starts from and then changes. One aggregate would change all others.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class StaticTemplates
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance
        | BindingFlags.DeclaredOnly;

    /// <summary>For each state, which classes it may change. The keys are weak, so that a plugin can be unloaded.</summary>
    private static readonly ConditionalWeakTable<Type, ConcurrentDictionary<Type, bool>> s_changed = [];

    /// <summary>Whether a class has one static instance, and a method of the state may change an object of that class.</summary>
    private static bool IsTemplate(Type type, FieldInfo[] sources, Type state)
    {
        var isSingle = sources is [var only] && only.FieldType == type;
        if (!isSingle || type == state || KnownTypes.IsOfFramework(type))
            return false;
        return s_changed.GetOrCreateValue(state).GetOrAdd(type, MayBeChangedBy, state);
    }

    /// <summary>A warning for each template among the parts of a state.</summary>
    public static IEnumerable<string> Findings(Type state) =>
        from part in DeclaredParts.Of(state)
        let sources = StaticInstances.SourcesOf(part, state)
        where IsTemplate(part, sources, state)
        select $"'{state}' may change {sources[0].DeclaringType!.Name}.{StoredMembers.NameOf(sources[0])}, which all aggregates " +
            $"share. Start from a new {part.Name}, or make that class immutable.";

    private static bool MayBeChangedBy(Type type, Type state)
    {
        var immutable = new ImmutableTypes();
        return !immutable.IsShared(type) && StoredMembers.Hierarchy(state).Where(each => !KnownTypes.IsOfFramework(each))
            .SelectMany(each => each.GetMethods(Declared)).Any(method => MayChange(method, type, immutable));
    }

    private static bool MayChange(MethodInfo method, Type type, ImmutableTypes immutable) => CodeReader.Read(method).Any(instruction =>
        CodeReader.OpCodeOf(instruction) is { OperandType: OperandType.InlineField or OperandType.InlineMethod } code
        && CodeReader.TryResolve(method, instruction) is { DeclaringType: { } owner } member
        && owner.IsAssignableFrom(type) && !KnownTypes.IsOfFramework(owner)
        && member switch
        {
            FieldInfo { IsStatic: false } field => code != OpCodes.Ldfld || !immutable.NeedsNoCopy(field.FieldType),
            MethodInfo { IsStatic: false } called => called.ReturnType == typeof(void) || !immutable.NeedsNoCopy(called.ReturnType),
            _ => false,
        });
}
