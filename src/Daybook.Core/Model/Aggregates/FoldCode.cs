using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Describes all code between stored events and a state: the state's methods, the upcasts that lead to them, and which events
/// reach which method.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class FoldCode
{
    private const BindingFlags Public = BindingFlags.Public | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <param name="aggregate">The state.</param>
    /// <param name="events">How the book reads events.</param>
    /// <param name="isLeftOut">Selects the types of events whose methods are not described; null for none.</param>
    /// <returns>Empty for a state of Daybook itself, whose fold never changes.</returns>
    public static FoldText Of(AggregateModel aggregate, RegisteredEvents events, Func<Type, bool>? isLeftOut = null)
    {
        if (CodeOrigin.IsDaybook(aggregate.StateType.Assembly))
            return FoldText.None;
        var methods = from type in StoredMembers.Hierarchy(aggregate.StateType)
                      from method in type.GetMethods(Public)
                      where method.IsStatic ? method.Name == "Create" && type == aggregate.StateType : method.Name == "Apply"
                      where method.GetParameters() is [var only] && aggregate.Parameters.Contains(only.ParameterType)
                      select method;
        var forms = new FoldForms(aggregate.StateType);
        var deletions = aggregate.Conventions.Deletions is null ? [] : DeletionRules.MethodsOf(aggregate.StateType);
        MethodBase[] all = [.. methods.Union(forms.Creates).Union(forms.Applies).Union(deletions).Where(IsKept)];
        var code = Of(all, events, aggregate.StateType, forms.Empty ?? aggregate.Conventions.Fallback);
        return FoldSurroundings.UsesReflection(code) || FoldSurroundings.UsesDynamic(code)
            ? code with { LateBound = LateBoundCode.Describe(all, [aggregate.StateType, .. events.Types.Values], IsKept) }
            : code;

        bool IsKept(MethodBase method) =>
            isLeftOut is null || !method.GetParameters().Any(parameter => isLeftOut(parameter.ParameterType));
    }

    /// <summary>A text that is never the same twice if the code uses a value that cannot be compared.</summary>
    /// <param name="methods">Each takes an event as its last parameter.</param>
    /// <param name="events">How the book reads events.</param>
    public static string Describe(IEnumerable<MethodInfo> methods, RegisteredEvents events)
    {
        MethodInfo[] all = [.. methods];
        var code = Of(all, events);
        return code.ForThisRun()
            + (FoldSurroundings.UsesReflection(code) ? FoldSurroundings.BuildOf(all.Select(method => method.Module.Assembly)) : "");
    }

    private static FoldText Of(IEnumerable<MethodBase> methods, RegisteredEvents events, Type? state = null, ConstructorInfo? empty = null)
    {
        MethodBase[] all = [.. methods];
        return CodeDigest.Of([.. all.Select(method => method.Module.Assembly)], digest => Describe(digest, all, events, state, empty));
    }

    private static FoldText Describe(CodeDigest digest, MethodBase[] methods, RegisteredEvents events, Type? state, ConstructorInfo? empty)
    {
        Type EventOf(MethodBase method) => FoldForms.EventOf(method, state);

        var taken = new HashSet<Type>();
        foreach (var method in methods.Where(method => method.GetParameters().Length > 0)
            .OrderBy(method => $"{method.Name} {digest.Members.NameOf(EventOf(method))}", StringComparer.Ordinal))
        {
            taken.Add(EventOf(method));
            if (method is MethodInfo overridable)
                digest.Calls.AddVirtual(overridable);
            digest.Add($"{method.Name} {digest.Members.NameOf(EventOf(method))}", method);
        }
        if (empty is not null)
            digest.Add(empty.Name, empty);
        AddUpcastsAndEvents(digest, taken, events);
        var former = digest.Finish();
        digest.Captured.Complete();
        return new(digest.Finish(), former, [.. digest.Captured.Uncomparable]) { Fields = digest.UsedByMethods };
    }

    /// <summary>Adds the upcasts that lead to some types, and the stored events that reach the code.</summary>
    public static void AddUpcastsAndEvents(CodeDigest digest, HashSet<Type> taken, RegisteredEvents events)
    {
        var upcasts = events.Upcasts.Where(upcast => Concerns(upcast, taken, events))
            .OrderBy(upcast => digest.Members.NameOf(upcast.From), StringComparer.Ordinal).ToArray();
        foreach (var upcast in upcasts)
            digest.Captured.Add($"upcast {digest.Members.NameOf(upcast.From)}", upcast.Code);
        digest.Follow();
        AddEvents(digest, [.. taken, .. upcasts.Select(upcast => upcast.From), .. digest.Tested], events);
    }

    /// <summary>An upcast that is declared to return a base type may return any type that derives from it.</summary>
    private static bool Concerns(EventUpcast upcast, HashSet<Type> taken, RegisteredEvents events) =>
        !CodeOrigin.IsDaybook(upcast.From.Assembly) && events.VersionsOf(upcast.From)
            .Any(version => taken.Any(type => type.IsAssignableFrom(version) || version.IsAssignableFrom(type)));

    /// <summary>An event can reach other code, or none, without a change to that code: by another base type, or by being ignored.</summary>
    private static void AddEvents(CodeDigest digest, HashSet<Type> tested, RegisteredEvents events)
    {
        foreach (var (name, type) in events.Types.OrderBy(named => named.Key, StringComparer.Ordinal))
        {
            var matches = tested.Where(test => test != typeof(object) && test.IsAssignableFrom(type))
                .Select(digest.Members.NameOf).Order(StringComparer.Ordinal).ToArray();
            if (matches.Length == 0)
                continue;
            digest.Write($"event {name} is {string.Join(',', matches)}");
            digest.Values.AddType(type);
        }
        if (!tested.Contains(typeof(object)))
            return;
        foreach (var name in events.Ignored.Where(name => name != OperatorAction.Type).Order(StringComparer.Ordinal))
            digest.Write($"ignored {name}");
    }
}
