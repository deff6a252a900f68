using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>What is known of the types that a book stores. The source generator has examined some of them; reflection examines the others
/// when the model is built.</summary>
internal sealed class ExaminedTypes
{
    private readonly Dictionary<Type, bool> _areIdentity = [];

    /// <summary>The assemblies whose attributes the source generator has checked.</summary>
    public HashSet<Assembly> Assemblies { get; } = [];

    /// <summary>Whether nothing is left to find out about a type.</summary>
    public bool Has(Type type) => _areIdentity.ContainsKey(type);

    /// <summary>Those of which reflection knows more.</summary>
    public Type[] Without(IEnumerable<Type> types) => [.. types.Where(type => !Has(type))];

    /// <summary>Takes a type.</summary>
    /// <param name="type">An event, a state, or the result of a handler.</param>
    /// <param name="isIdentity">Whether JSON gives back a value that equals the stored one, and neither can be changed.</param>
    public void Add(Type type, bool isIdentity) => _areIdentity[type] = isIdentity;

    /// <summary>Whether values of an examined type may be kept as objects; null for another type.</summary>
    public bool? IsIdentity(Type type) => _areIdentity.TryGetValue(type, out var isIdentity) ? isIdentity : null;
}
