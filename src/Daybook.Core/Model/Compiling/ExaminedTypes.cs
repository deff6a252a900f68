namespace Daybook.Core.Model;

/// <summary>What is known of the types that a book stores. The source generator has examined some of them; reflection examines the others
/// when the model is built.</summary>
internal sealed class ExaminedTypes
{
    private readonly Dictionary<Type, bool> _areIdentity = [];
    private readonly Dictionary<Type, DeclaredTag[]> _tags = [];
    private readonly Dictionary<Type, UniqueProperties?> _unique = [];

    /// <summary>Whether nothing is left to find out about a type.</summary>
    public bool Has(Type type) => _areIdentity.ContainsKey(type);

    /// <summary>Those of which reflection knows more.</summary>
    public Type[] Without(IEnumerable<Type> types) => [.. types.Where(type => !Has(type))];

    /// <summary>Takes a type.</summary>
    /// <param name="type">An event, a state, or the result of a handler.</param>
    /// <param name="isIdentity">Whether JSON gives back a value that equals the stored one, and neither can be changed.</param>
    public void Add(Type type, bool isIdentity) => _areIdentity[type] = isIdentity;

    /// <summary>Takes the tags of an event type.</summary>
    public void Add(Type @event, DeclaredTag[] tags) => _tags[@event] = tags;

    /// <summary>Takes the unique values of a state type.</summary>
    public void Add(Type state, UniqueProperties unique) => _unique[state] = unique;

    /// <summary>Whether values of an examined type may be kept as objects; null for another type.</summary>
    public bool? IsIdentity(Type type) => _areIdentity.TryGetValue(type, out var isIdentity) ? isIdentity : null;

    /// <summary>The tags of an event type.</summary>
    /// <exception cref="DaybookException">One does not state what makes its key.</exception>
    public DeclaredTag[] TagsOf(Type @event)
    {
        if (!_tags.TryGetValue(@event, out var tags))
            _tags.Add(@event, tags = TypeReflection.IsSupported && !Has(@event) ? [.. TagInspector.Of(@event)] : []);
        return tags;
    }

    /// <summary>What no two aggregates of a state type share; null for nothing.</summary>
    /// <exception cref="DaybookException">The type of a property has no text that distinguishes its values.</exception>
    public UniqueProperties? UniqueOf(Type state)
    {
        if (!_unique.TryGetValue(state, out var unique))
            _unique.Add(state, unique = TypeReflection.IsSupported && !Has(state) ? UniqueInspector.Of(state) : null);
        return unique;
    }
}
