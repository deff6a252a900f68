using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Projections.Queries;

/// <summary>The part of a lambda that reads the document: a chain of members, and the casts of its result.</summary>
internal sealed class QueryMember
{
    private const int MaxLookups = 100;

    private readonly List<MemberJson> _chain = [];
    private readonly List<Type[]> _ownerTypes = [];
    private readonly Type[] _valueTypes;
    private readonly QueryLambda _query;
    private readonly Expression _access;

    /// <exception cref="ArgumentException">The expression is anything else.</exception>
    public QueryMember(Expression expression, QueryLambda query)
    {
        _query = query;
        var at = _access = Unwrapped(expression);
        _valueTypes = NarrowingCasts(expression, at);
        while (at is MemberExpression { Expression: { } owner } member)
        {
            at = Uncast(owner);
            _chain.Insert(0, Serialized(member.Member, owner.Type.IsAssignableFrom(at.Type) ? at.Type : owner.Type));
            _ownerTypes.Insert(0, NarrowingCasts(owner, at));
        }
        if (at is UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } cast)
            throw Unsupported($"'{expression}' is not a property of the document, because the cast from {cast.Operand.Type.Name} to " +
                $"{cast.Type.Name} can change the value. Remove it, or store the result in a property, and query that");
        Root = query.RootAt(at) is { } root && (_chain.Count > 0 || !root.IsDocument)
            ? root
            : throw Unsupported($"'{expression}' is not a property of the document. Store the result in a property, and query that");
        if (_chain.SkipLast(1).FirstOrDefault(step => step.Property.CustomConverter is not null) is { } converted)
            throw Unsupported($"{converted.Property.Name} has a JSON converter, which hides its properties. Compare it as a whole");
        Form = _chain.Count == 0 ? root.Form! : PropertyForm.Of(_chain[^1]);
    }

    public QueryRoot Root { get; }

    public PropertyForm Form { get; }

    public string[] Path => [.. _chain.Select(step => step.Property.Name)];

    /// <summary>Its JSON; null unless <see cref="IsStored"/>.</summary>
    public QueryTerm.Value? Term => IsStored ? new(Root.Term, new QueryProperty(Path, Form.Kind)) : null;

    /// <summary>Identifies it in cursors.</summary>
    public QueryFilter[] Declared => [.. Root.Declared, TranslatedFilter.Mark(Path)];

    /// <summary>Whether the stored JSON is known to hold the member's present value.</summary>
    public bool IsStored => IsWritten && _chain.TrueForAll(step => step.IsStable);

    /// <inheritdoc cref="MemberJson.IsWritten"/>
    public bool IsWritten => Root.IsStored && !IsOfDerivedType && Form.KeepsNull && _chain.TrueForAll(step => step.IsWritten);

    /// <summary>Whether a cast limits it to some documents. In the JSON of others, its name may mean something else.</summary>
    public bool IsOfDerivedType => _valueTypes.Length > 0 || _ownerTypes.Exists(types => types.Length > 0);

    /// <summary>Whether the member is cast to another numeric type.</summary>
    public bool IsCast { get; private set; }

    /// <inheritdoc cref="NumberCasts.ExactBelow"/>
    public double ExactBelow { get; private set; } = double.PositiveInfinity;

    /// <summary>The member's value before any cast; null also if an object on the way is null, or has another type.</summary>
    public object? ValueIn(object document) => TryRead(document, out var value) ? value : null;

    /// <summary>Whether the collection, as it is read from JSON, compares its elements or keys with their <c>Equals</c>.</summary>
    public bool UsesEquals(Type compared) =>
        (_chain is [.., { IsAssignedPlainly: false } last] && !PlainCollections.IsList(Form.Type)
            ? last.ReadWith(Form.Empty)
            : Form.TryRead(Form.Empty)) is { } sample && PlainCollections.UseEquals(sample, compared);

    /// <summary>Turns a condition on the member's path into one on the document.</summary>
    public TranslatedFilter Placed(TranslatedFilter filter)
    {
        filter = Limited(filter);
        return Root.IsDocument ? filter : filter with
        {
            Declared = [.. Root.Declared, .. filter.Declared],
            Stored = [[]],
            Term = Root.Term is null ? null : new QueryTerm.Filters(Root.Term, new QueryChoice(filter.Stored)),
            IsExact = filter.IsExact && Root.IsStored,
            IsLookup = filter is { IsExact: true, Stored.Count: > 0 and <= MaxLookups } && Form.HasOneJson
                && filter.Stored.All(filters => filters is [{ Operator: ExpressionType.Equal, Value: not null }]),
        };
    }

    /// <summary>Limits a condition on the member to the documents that have the types of its casts.</summary>
    public TranslatedFilter Limited(TranslatedFilter filter) =>
        !IsOfDerivedType ? filter : new(filter.Declared, [[]], document => TryRead(document, out _) && filter.Test(document), false);

    /// <summary>Turns an expression that contains the member into a function of the member's value.</summary>
    public Func<object?, object?> Compile(Expression expression)
    {
        var run = QueryExpressions.Compile(
            valueAt => QueryExpressions.Replace(expression, node => node == _access ? valueAt(0, node.Type) : null));
        return value => run([value]);
    }

    public ArgumentException Unordered() =>
        Unsupported($"the JSON of this {Form.Type.Name} does not sort as its values do. Store a number next to it, and query that");

    public ArgumentException Unsupported(string why) => _query.Unsupported(why);

    /// <summary>The targets of the casts around an expression that not all of its values have.</summary>
    private static Type[] NarrowingCasts(Expression outer, Expression inner) => outer is not UnaryExpression cast || outer == inner ? []
        : cast.Type.IsValueType || cast.Type.IsAssignableFrom(inner.Type) ? NarrowingCasts(cast.Operand, inner)
        : [cast.Type, .. NarrowingCasts(cast.Operand, inner)];

    private bool TryRead(object document, out object? value)
    {
        value = Root.Read(document);
        for (var step = 0; step < _chain.Count; step++)
        {
            if (!Has(value, _ownerTypes[step]))
                return false;
            value = _chain[step].ValueIn(value);
        }
        return value is null || Has(value, _valueTypes);

        static bool Has(object? value, Type[] types) => types.Length == 0 || Array.TrueForAll(types, type => type.IsInstanceOfType(value));
    }

    /// <summary>The object whose member is read. There, <c>as</c> means the same as a cast.</summary>
    private Expression Uncast(Expression owner) =>
        Unwrapped(owner) is var inner && inner is UnaryExpression { NodeType: ExpressionType.TypeAs, Type.IsValueType: false } cast
            ? Uncast(cast.Operand)
            : inner;

    /// <param name="member">The member.</param>
    /// <param name="type">The type that is written. A cast to a base type or an interface does not change it.</param>
    private MemberJson Serialized(MemberInfo member, Type type)
    {
        var found = (_query.Json.TryGetTypeInfo(type, out var contract) ? MemberJson.Find(member, contract) : null)
            ?? throw Unsupported($"{member.Name} is not serialized. Store it in a property of the document, and query that" +
                (contract?.Kind == JsonTypeInfoKind.None ? $", or compare the {type.Name} itself" : ""));
        return !found.OmitsDefault ? found : throw Unsupported($"the JSON omits {member.Name} when it has its default value. Mark it " +
            "[JsonIgnore(Condition = JsonIgnoreCondition.Never)], and raise the projection's version");
    }

    /// <summary>Removes the casts that queries support, and notes what they do to numbers.</summary>
    private Expression Unwrapped(Expression expression)
    {
        if (expression is MemberExpression { Member.Name: "Value", Expression: { } owner }
            && Nullable.GetUnderlyingType(owner.Type) is not null)
            return Unwrapped(owner);
        if (expression is not UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } cast)
            return expression;
        var source = Nullable.GetUnderlyingType(cast.Operand.Type) ?? cast.Operand.Type;
        var target = Nullable.GetUnderlyingType(cast.Type) ?? cast.Type;
        if (cast.Method is null && (source == target || !target.IsValueType))
            return Unwrapped(cast.Operand);
        if (!NumberCasts.IsNumber(source) || !NumberCasts.IsNumber(target) || Type.GetTypeCode(source) > Type.GetTypeCode(target)
            || (cast.Method is { } method && method.DeclaringType != typeof(decimal)))
            return expression;
        (IsCast, ExactBelow) = (true, Math.Min(ExactBelow, NumberCasts.ExactBelow(source, target)));
        return Unwrapped(cast.Operand);
    }
}
