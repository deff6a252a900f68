using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Reactions;

namespace Daybook.Core.Model;

/// <summary>Finds reactions and behaviors that stand next to the handlers, and that nobody has registered. They would never run.</summary>
internal sealed class UnregisteredClasses
{
    private const BindingFlags Instance = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <summary>The assemblies whose handlers were all registered.</summary>
    public HashSet<Assembly> Scanned { get; } = [];

    /// <summary>The classes that were registered or excluded.</summary>
    public HashSet<Type> Known { get; } = [];

    /// <summary>The classes that the source generator has found and its project never registers, for a trimmed program.</summary>
    public List<(string Name, bool IsReaction)> Declared { get; } = [];

    /// <summary>Each finding is a sentence with its remedy.</summary>
    public IEnumerable<string> Findings(bool runsReactions) =>
        from found in TypeReflection.IsSupported ? Search() : Declared.Where(each => !Known.Any(type => type.FullName == each.Name))
        where runsReactions || !found.IsReaction
        let name = found.Name[(found.Name.LastIndexOfAny(['.', '+']) + 1)..]
        select $"The {(found.IsReaction ? "reaction" : "behavior")} '{found.Name}' is not registered, so it would never run. Call " +
            $"Add{(found.IsReaction ? "Reaction" : "Behavior")}<{name}>(), or Exclude<{name}>() on the DaybookBuilder if this book must " +
            "run without it.";

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private IEnumerable<(string Name, bool IsReaction)> Search() =>
        from type in Scanned.SelectMany(AssemblyTypes.Of)
        where type is { IsClass: true, IsAbstract: false, ContainsGenericParameters: false } && EventTypes.IsVisible(type)
        let isReaction = type.IsAssignableTo(typeof(IReaction))
        where (isReaction || type.IsAssignableTo(typeof(ICommandBehavior))) && !Known.Any(known => Uses(known, type))
        where !RegisteredElsewhere(type, isReaction ? "AddReaction" : "AddBehavior").Any(known => Uses(known, type))
        select (type.FullName!, isReaction);

    /// <summary>Whether a registered class is a type, derives from it or wraps it, or is its abstraction in the container.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static bool Uses(Type known, Type type) => type.IsAssignableFrom(known) || (known.IsAbstract && known.IsAssignableFrom(type))
        || known.GetFields(Instance).Any(field => field.FieldType == type);

    /// <summary>A class that the program registers under a condition, or for another book, was not forgotten.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static IEnumerable<Type> RegisteredElsewhere(Type type, string method) =>
        from assembly in new[] { type.Assembly, Assembly.GetEntryAssembly() }.OfType<Assembly>()
        from called in Callers.CalledIn(assembly, method)
        where called.IsGenericMethod && CodeOrigin.IsDaybook(called.Module.Assembly)
        select called.GetGenericArguments()[0];
}
