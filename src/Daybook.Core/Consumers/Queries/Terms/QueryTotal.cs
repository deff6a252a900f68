using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections.Queries;

/// <summary>A number that a storage provider computes for each group. It skips nulls.</summary>
/// <param name="Kind">What to compute.</param>
/// <param name="Number">An integer or decimal of each document; null to count the documents.</param>
[Experimental("DAYBOOK900")]
public sealed record QueryTotal(QueryTotalKind Kind, QueryTerm? Number)
{
    /// <summary>Whether the numbers are integers, whose sum is never rounded.</summary>
    public bool IsInteger { get; init; }
}

/// <summary>What a <see cref="QueryTotal"/> computes.</summary>
[Experimental("DAYBOOK900")]
public enum QueryTotalKind
{
    /// <summary>The number of values.</summary>
    Count,

    /// <summary>Their sum; 0 without any.</summary>
    Sum,

    /// <summary>The least value; null without any.</summary>
    Min,

    /// <summary>The greatest value; null without any.</summary>
    Max,
}
