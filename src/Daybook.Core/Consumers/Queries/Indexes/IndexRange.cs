using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>
/// The part of a read model's index that must be scanned to answer a query. Use it when you implement a read model store.
/// </summary>
/// <remarks><see cref="QueryIndex.EntryOf"/> encodes the entries.</remarks>
[Experimental("DAYBOOK900")]
public sealed class IndexRange
{
    /// <summary>Appended to the start of entries, it sorts after all of them.</summary>
    private const byte Beyond = 255;

    private readonly IndexUse _use;
    private readonly byte[] _equal;
    private byte[] _from = [1];
    private byte[] _to = [Beyond];

    internal IndexRange(IndexUse use, QueryPosition? after)
    {
        _use = use;
        _equal = [.. Index.Columns.Take(use.Equal).SelectMany(column => Encode(use.EqualityOn(column.Property)!.Value, column))];
        Limit(_equal, isLower: true, isInclusive: true);
        Limit(_equal, isLower: false, isInclusive: true);
        foreach (var bound in use.Bounds)
            Limit(bound, Index.Columns[use.Equal]);
        if (after is not null && use.Sorts)
            StartAfter(after);
    }

    /// <summary>The read model index that the query scans.</summary>
    public QueryIndex Index => _use.Index;

    /// <summary>The text that a document's key must start with to match the query; null if any key can match.</summary>
    /// <remarks>The read model store may skip documents without this prefix.</remarks>
    public string? KeyPrefix => _use.Plan.KeyPrefix;

    /// <summary>
    /// The inclusive lower bound of the index scan: indexed property values, encoded as sortable bytes. It is never empty.
    /// </summary>
    public ReadOnlySpan<byte> From => _from;

    /// <summary>
    /// The key of the previous page's last document, or an empty string. Among the documents exactly at the index scan's lower bound, skip
    /// those up to and including this key.
    /// </summary>
    public string AfterKey { get; private set; } = "";

    /// <summary>
    /// The exclusive upper bound of the index scan: indexed property values, encoded as sortable bytes. It is never empty.
    /// </summary>
    public ReadOnlySpan<byte> To => _to;

    /// <summary>Whether the query scans the index backward, from the upper bound to the lower bound.</summary>
    public bool IsReversed => _use.IsReversed;

    private static byte[] Encode(string? text, QuerySort column) => QueryIndex.Encode(JsonConditions.Parse(text, column.Property), column);

    private void Limit(QueryFilter bound, QuerySort column)
    {
        Limit([.. _equal, .. Encode(null, column)], isLower: column.IsDescending, isInclusive: false); // null meets no bound
        if (bound.Value is null)
            return;
        var isGreater = bound.Operator is ExpressionType.GreaterThan or ExpressionType.GreaterThanOrEqual;
        Limit([.. _equal, .. Encode(bound.Value, column)], isLower: isGreater != column.IsDescending,
            isInclusive: bound.Operator is ExpressionType.GreaterThanOrEqual or ExpressionType.LessThanOrEqual);
    }

    /// <summary>Narrows the range to begin or end with the entries that have this start.</summary>
    private void Limit(byte[] start, bool isLower, bool isInclusive)
    {
        byte[] edge = isLower == isInclusive ? start : [.. start, Beyond];
        if (isLower && edge.AsSpan().SequenceCompareTo(_from) > 0)
            _from = edge;
        else if (!isLower && edge.AsSpan().SequenceCompareTo(_to) < 0)
            _to = edge.Length == 0 ? [1] : edge;
    }

    private void StartAfter(QueryPosition after)
    {
        var (start, column, order) = (_equal, _use.Equal, 0);
        for (var i = 0; i < after.Values.Count && order == 0; i++)
        {
            var sort = _use.Plan.Order[i];
            if (_use.EqualityOn(sort.Property) is { } only) // an alternative of a choice can have another value than the cursor
                order = Encode(only.Value, sort).AsSpan().SequenceCompareTo(Encode(after.Values[i], sort));
            else if (column < _use.Equal + _use.Ordered)
                start = [.. start, .. Encode(after.Values[i], Index.Columns[column++])];
            else
                break;
        }
        Limit(start, isLower: !IsReversed, isInclusive: order >= 0);
        if (order == 0 && _use.IsExact && start.AsSpan().SequenceEqual(_from))
            AfterKey = after.Key;
    }
}
