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

    public static TranslatedFilter InProcess(QueryFilter declared, Func<object, bool> test) => new([declared], [[]], test, IsExact: false);

    /// <summary>Holds if all conditions of one side do.</summary>
    public static TranslatedFilter Either(TranslatedFilter[] left, TranslatedFilter[] right)
    {
        var (x, y) = (All(left), All(right));
        IReadOnlyList<QueryFilter>[] stored = [.. x.Stored, .. y.Stored];
        return new(
            [Mark(ExpressionType.Block), .. x.Declared, Mark(ExpressionType.OrElse), .. y.Declared, Mark(ExpressionType.Block)],
            Array.Exists(stored, filters => filters.Count == 0) ? [[]] : stored,
            document => x.Test(document) || y.Test(document), x.IsExact && y.IsExact);
    }

    private static TranslatedFilter All(TranslatedFilter[] parts)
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
            document => Array.TrueForAll(parts, part => part.Test(document)), isExact);
    }

    private static long SizeOf(IEnumerable<IReadOnlyList<QueryFilter>> alternatives) => alternatives.Sum(filters => (long)filters.Count);

    /// <summary>Stands for the structure of a condition in the hash of a cursor.</summary>
    private static QueryFilter Mark(ExpressionType kind) => new(new QueryProperty([], QueryValueKind.Text), kind, null);
}
