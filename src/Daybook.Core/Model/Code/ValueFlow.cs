using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// Which members of a type get their values from which others, through its constructors and accessors. A property, its field and the
/// constructor parameters with its name are one node. Code that passes the whole object on, or cannot be read, depends on all members.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ValueFlow
{
    /// <summary>The node of the whole object.</summary>
    public const string Whole = "this#";

    private readonly HashSet<(string From, string To)> _edges = [];
    private readonly HashSet<(string From, string To)> _copies = [];
    private readonly HashSet<(string From, string To)> _uses = [];
    private readonly HashSet<MethodBase> _seen = [];
    private readonly Type[] _hierarchy;
    private int _temporaries;

    public ValueFlow(Type type)
    {
        _hierarchy = [.. StoredMembers.Hierarchy(type)];
        foreach (var method in Methods.Where(method => IsCalledByJson(method) && !CodeOrigin.IsGenerated(method)))
            Read(method);
    }

    private IEnumerable<MethodBase> Methods => _hierarchy.SelectMany(type => type.GetMembers(CodeDigest.Declared & ~BindingFlags.Static))
        .OfType<MethodBase>();

    /// <summary>The node of a member or a constructor's parameter.</summary>
    public static string NodeOf(string name) => MarkRules.Plain(name).ToUpperInvariant();

    /// <summary>The node of a property for its accessors, and that of the result for any other method.</summary>
    public static string NodeOf(MethodBase method) =>
        method.IsSpecialName && MarkRules.Plain(method.Name) is [_, 'e', 't', '_', .. var name]
        ? NodeOf(name) : $"{MarkRules.Plain(method.Name)}()";

    /// <summary>The nodes that may hold something of a node's value.</summary>
    public HashSet<string> Reached(string node) => Closure([node, Whole], _edges);

    /// <summary>The same, and the getters that use such a node in any way, such as in a condition or to fill a buffer.</summary>
    public HashSet<string> Users(string node) => Closure([node, Whole], _edges.Concat(_uses));

    /// <summary>The nodes whose value a node takes unchanged, as an argument for a base constructor or as the result of a getter.</summary>
    public HashSet<string> Originals(string node) => Closure([node], _copies.Select(copy => (copy.To, copy.From)));

    public string NewTemporary() => FormattableString.Invariant($"#{_temporaries++}");

    public void Connect(IEnumerable<string> sources, string target) => _edges.UnionWith(sources.Select(source => (source, target)));

    public void AddCopy(string source, string target) => _copies.Add((source, target));

    public void AddUses(IEnumerable<string> sources, string user) => _uses.UnionWith(sources.Select(source => (source, user)));

    /// <summary>Whether a member is declared by the type or one of its bases.</summary>
    public bool Owns(MemberInfo member) => _hierarchy.Contains(member.DeclaringType);

    /// <summary>Reads the methods that a call may run, overrides included.</summary>
    public void Follow(MethodBase called)
    {
        foreach (var method in Methods.Where(method => method.Name == called.Name))
            Read(method);
    }

    private static bool IsCalledByJson(MethodBase method) => method.IsSpecialName
        || MarkRules.Plain(method.Name) is nameof(IJsonOnSerializing.OnSerializing) or nameof(IJsonOnDeserialized.OnDeserialized);

    private static HashSet<string> Closure(HashSet<string> found, IEnumerable<(string From, string To)> edges)
    {
        for (var count = 0; count < found.Count;)
        {
            count = found.Count;
            found.UnionWith([.. edges.Where(edge => found.Contains(edge.From)).Select(edge => edge.To)]);
        }
        return found;
    }

    private void Read(MethodBase method)
    {
        if (!_seen.Add(method))
            return;
        try
        {
            new MethodFlow(this, method).Run();
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            Connect([Whole], NodeOf(method));
        }
    }
}
