using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>A condition of a query.</summary>
/// <param name="Declared">As it was written. It identifies the query in cursors.</param>
/// <param name="Stored">What the sink checks in the stored JSON: all filters of at least one of these alternatives.</param>
/// <param name="Test">Checks the condition on a document in this process.</param>
/// <param name="IsExact">Whether the sink's checks suffice. Otherwise they only narrow the documents to test.</param>
internal sealed record TranslatedFilter(
    IReadOnlyList<QueryFilter> Declared, IReadOnlyList<IReadOnlyList<QueryFilter>> Stored, Func<object, bool> Test, bool IsExact)
{
    /// <summary>Multiplying out <c>(a || b) &amp;&amp; (c || d)</c> stops at this many alternatives.</summary>
    private const int MaxProduct = 256;

    /// <summary>It also stops at this many comparisons in all. Each may become a parameter of a statement.</summary>
    private const int MaxComparisons = 30_000;

    /// <summary>The condition that no document meets.</summary>
    public static TranslatedFilter Never { get; } = new([Mark(ExpressionType.IsFalse)], [], _ => false, IsExact: true);

    /// <summary>What a sink that supports terms checks as well.</summary>
    public QueryTerm? Term { get; init; }

    /// <summary>Whether the term only asks that one property of an element has one of some values.</summary>
    public bool IsLookup { get; init; }

    public static TranslatedFilter InProcess(QueryFilter declared, Func<object, bool> test) => new([declared], [[]], test, IsExact: false);

    /// <summary>Holds if all conditions of one side do.</summary>
    public static TranslatedFilter Either(TranslatedFilter[] left, TranslatedFilter[] right)
    {
        var (x, y) = (All(left), All(right));
        IReadOnlyList<QueryFilter>[] stored = [.. x.Stored, .. y.Stored];
        return new(
            [Mark(ExpressionType.Block), .. x.Declared, Mark(ExpressionType.OrElse), .. y.Declared, Mark(ExpressionType.Block)],
            Array.Exists(stored, filters => filters.Count == 0) ? [[]] : stored,
            document => x.Test(document) || y.Test(document), x.IsExact && y.IsExact)
        {
            Term = x.Term is null && y.Term is null ? null : QueryTerm.Of(ExpressionType.OrElse, x.AsTerm(), y.AsTerm()),
        };
    }

    /// <summary>All that a sink can check.</summary>
    public QueryTerm AsTerm() => Conjunction([Stored is [[]] ? null : new QueryTerm.Filters(null, new QueryChoice(Stored)), Term])
        ?? QueryTerm.Of(ExpressionType.AndAlso);

    /// <summary>Holds if this one does not.</summary>
    public TranslatedFilter Negated()
    {
        var negated = new TranslatedFilter([Mark(ExpressionType.Not), .. Declared], [[]], document => !Test(document), IsExact);
        return !IsExact ? negated
            : Term is null && Stored is [var all] && all.All(filter => filter.Value is not null || !IsRange(filter))
                ? negated with { Stored = [.. all.SelectMany(Opposites).Select(IReadOnlyList<QueryFilter> (filter) => [filter])] }
                : negated with { Term = QueryTerm.Of(ExpressionType.Not, AsTerm()) };
    }

    public static TranslatedFilter All(TranslatedFilter[] parts)
    {
        IReadOnlyList<QueryFilter>[] stored = [[]];
        var isExact = true;
        foreach (var part in parts)
        {
            var fits = (Math.Min(stored.Length, part.Stored.Count) <= 1 || (long)stored.Length * part.Stored.Count <= MaxProduct)
                && (SizeOf(stored) * part.Stored.Count) + (SizeOf(part.Stored) * stored.Length) <= MaxComparisons;
            if (fits)
                stored = [.. stored.SelectMany(_ => part.Stored, IReadOnlyList<QueryFilter> (first, second) => [.. first, .. second])];
            isExact &= fits && part.IsExact;
        }
        return new([.. parts.SelectMany(part => part.Declared)], stored,
            document => Array.TrueForAll(parts, part => part.Test(document)), isExact)
        {
            Term = Conjunction(parts.Select(part => part.Term)),
        };
    }

    private static QueryTerm? Conjunction(IEnumerable<QueryTerm?> terms) => terms.OfType<QueryTerm>().ToArray() switch
    {
        [] => null,
        [var only] => only,
        var all => QueryTerm.Of(ExpressionType.AndAlso, all),
    };

    private static bool IsRange(QueryFilter filter) => filter.Operator is not (ExpressionType.Equal or ExpressionType.NotEqual);

    /// <summary>Null is outside every range.</summary>
    private static QueryFilter[] Opposites(QueryFilter filter)
    {
        var opposite = filter with
        {
            Operator = filter.Operator switch
            {
                ExpressionType.Equal => ExpressionType.NotEqual,
                ExpressionType.NotEqual => ExpressionType.Equal,
                ExpressionType.LessThan => ExpressionType.GreaterThanOrEqual,
                ExpressionType.LessThanOrEqual => ExpressionType.GreaterThan,
                ExpressionType.GreaterThan => ExpressionType.LessThanOrEqual,
                _ => ExpressionType.LessThan,
            },
        };
        return IsRange(filter) ? [opposite, new(filter.Property, ExpressionType.Equal, null)] : [opposite];
    }

    private static long SizeOf(IEnumerable<IReadOnlyList<QueryFilter>> alternatives) => alternatives.Sum(filters => (long)filters.Count);

    /// <summary>Stands for the structure of a condition in the hash of a cursor.</summary>
    public static QueryFilter Mark(ExpressionType kind) => new(new QueryProperty([], QueryValueKind.Text), kind, null);

    /// <inheritdoc cref="Mark(ExpressionType)"/>
    public static QueryFilter Mark(params string[] names) => new(new QueryProperty(names, QueryValueKind.Text), ExpressionType.Call, null);
}
