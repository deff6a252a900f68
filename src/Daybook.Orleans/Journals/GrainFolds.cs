using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Orleans.Journals;

/// <summary>Identifies the code with which a journaled grain applies its events, so that snapshots of other code are ignored.</summary>
internal static class GrainFolds
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConditionalWeakTable<BookCatalog, ConcurrentDictionary<Type, uint>> s_folds = [];

    public static uint Of(BookCatalog catalog, Type grain, Type state) => s_folds.GetOrCreateValue(catalog)
        .GetOrAdd(grain, static (grain, with) => with.catalog.FoldOf(MethodsOf(grain, with.state)), (catalog, state));

    /// <summary>Orleans finds the <c>Apply</c> methods of the state at run time, unless the grain overrides the transition.</summary>
    private static IEnumerable<MethodInfo> MethodsOf(Type grain, Type state) =>
        state.GetMethods(Instance).Where(method => method.Name == "Apply")
            .Concat(grain.GetMethods(Instance).Where(method => method.Name == "TransitionState"
                && method.DeclaringType != method.GetBaseDefinition().DeclaringType));
}
