using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>A sort key of a query.</summary>
/// <param name="Sort">The key.</param>
/// <param name="Read">Computes its value from a document; null if the stored JSON has it.</param>
internal sealed record TranslatedSort(QuerySort Sort, Func<object, string?>? Read);

/// <summary>Where a chain of members starts: at the document, an element of a list, or a value of a dictionary.</summary>
/// <param name="Read">Finds it, given the document.</param>
/// <param name="Form">How it is written; null for the document.</param>
/// <param name="Term">Its JSON; null for the document, and if the stored JSON is not known to hold it.</param>
/// <param name="Declared">Identifies it in cursors.</param>
internal sealed record QueryRoot(Func<object, object?> Read, PropertyForm? Form, QueryTerm? Term, IReadOnlyList<QueryFilter> Declared)
{
    public static QueryRoot Document { get; } = new(document => document, null, null, []);

    public bool IsDocument => Form is null;

    public bool IsStored => IsDocument || Term is not null;
}

/// <summary>Translates a lambda of a query. What it rejects is rejected for every sink.</summary>
internal sealed class QueryLambda(LambdaExpression lambda, JsonSerializerOptions json)
{
    private readonly Dictionary<Expression, QueryRoot> _roots = new() { [lambda.Parameters[0]] = QueryRoot.Document };
    private int _elements;

    public JsonSerializerOptions Json => json;

    public QueryConditions Conditions => field ??= new(this);

    public QueryOperands Operands => field ??= new(this);

    public QueryCollections Collections => field ??= new(this);

    // Expression trees find the operators of decimal and string by reflection, so a trimmed program must keep them.
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicMethods, typeof(decimal))]
    [DynamicDependency("op_Equality", typeof(string))]
    public TranslatedFilter[] ToFilters() => Conditions.Of(lambda.Body, isWanted: true);

    /// <summary>The property of the document that the lambda returns.</summary>
    public QueryMember ToMember() => new QueryMember(lambda.Body, this) is { Root.IsDocument: true } member
        ? member
        : throw Unsupported("a value of a dictionary is not a property of the document. Store it in a property, and use that");

    public TranslatedSort ToSort(bool isDescending)
    {
        if (lambda.Body is NewExpression)
            throw Unsupported("a sort key is one property. Add the others with ThenBy");
        var member = ToMember();
        var form = member.Form;
        if (!form.HasOrder && !form.Type.IsEnum)
            throw member.Unordered();
        QuerySort Sort(QueryValueKind kind) => new(new QueryProperty(member.Path, kind), isDescending);
        var isByName = form.Type.IsEnum && form.Kind == QueryValueKind.Text && !member.IsCast;
        if (member.IsStored && (isByName || (form.KeepsOrder && !form.AllowsNaN && double.IsInfinity(member.ExactBelow))))
            return new(Sort(form.Kind), null);
        if (isByName)
            return new(Sort(form.Kind), document => member.ValueIn(document) is { } value ? QueryValue.TextOf(form.Write(value)) : null);
        var (cast, plain) = (member.Compile(lambda.Body), member.IsCast ? QueryValueKind.Number : PlainText.KindOf(form.Type));
        return new(Sort(plain), document => member.ValueIn(document) is { } value ? PlainText.Of(cast(value)!, plain) : null);
    }

    /// <summary>Returns null for a member whose queries run in the process.</summary>
    /// <param name="unproved">Receives the lambda if that is because its getter may depend on more than the document.</param>
    public QueryProperty? ToIndexed(ICollection<string> unproved)
    {
        var member = ToMember();
        if (!member.Form.IsSingleValue)
            throw Unsupported($"a {member.Form.Type.Name} is not a single JSON value. Index one of its properties, or a list with ByEach");
        if (member.IsOfDerivedType)
            return null;
        if (member.IsStored)
            return new QueryProperty(member.Path, member.Form.IndexKind);
        if (!member.IsWritten)
            throw Unsupported("the stored JSON does not always hold its value. Store it in a plain property, and index that");
        unproved.Add(lambda.ToString());
        return null;
    }

    /// <summary>The error for a mistake in the code, which an HTTP client must neither see nor be blamed for.</summary>
    public ArgumentException Unsupported(string why) => new($"Documents cannot be queried by '{lambda}': {why}.");

    public bool UsesDocument(Expression expression) => QueryExpressions.Contains(expression, _roots.ContainsKey);

    /// <summary>Whether an expression is a chain of stored members and casts, and computes nothing.</summary>
    public bool IsProperty(Expression expression) => expression switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked or ExpressionType.TypeAs } cast =>
            IsProperty(cast.Operand),
        MemberExpression { Expression: { } owner } member => !QueryOperands.IsComputed(member) && IsProperty(owner),
        _ => _roots.ContainsKey(expression) || Collections.IsEntry(expression),
    };

    /// <summary>Returns null unless a chain of members can start at the expression.</summary>
    public QueryRoot? RootAt(Expression expression) =>
        _roots.GetValueOrDefault(expression) ?? (Collections.IsEntry(expression) ? Collections.Entry(expression) : null);

    public QueryTerm.Element NewElement() => new(++_elements);

    /// <summary>Makes the parameter of an inner lambda stand for a part of the document.</summary>
    public void Declare(ParameterExpression parameter, QueryRoot root) => _roots[parameter] = root;
}
