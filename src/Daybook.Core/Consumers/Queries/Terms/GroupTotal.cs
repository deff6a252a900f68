using System.Globalization;

namespace Daybook.Projections.Queries;

/// <summary>A count, sum, average, minimum or maximum over the documents of a group, as LINQ computes it in key order.</summary>
/// <param name="method">The name of LINQ's method.</param>
/// <param name="operand">The value of each document; null to count the documents.</param>
/// <param name="type">The type of that value.</param>
/// <param name="result">The type of the result.</param>
internal sealed class GroupTotal(string method, QueryOperand? operand, Type type, Type result)
{
    private readonly bool _isFloating = Type.GetTypeCode(QueryExpressions.Plain(type)) is TypeCode.Single or TypeCode.Double;
    private readonly bool _isExact = QueryExpressions.Plain(type) is { IsEnum: false } plain
        && Type.GetTypeCode(plain) is (>= TypeCode.SByte and <= TypeCode.UInt64) or TypeCode.Decimal;

    /// <summary>What a sink computes; null if it cannot. An average needs a count and a sum.</summary>
    public QueryTotal[]? Stored => operand is null ? [new(QueryTotalKind.Count, null)]
        : operand.Term is not { } number || !_isExact ? null
        : method == nameof(Enumerable.Average) ? [new(QueryTotalKind.Count, number), Of(number)] : [Of(number)];

    private QueryTotalKind Kind => method switch
    {
        nameof(Enumerable.Min) => QueryTotalKind.Min,
        nameof(Enumerable.Max) => QueryTotalKind.Max,
        nameof(Enumerable.Count) => QueryTotalKind.Count,
        _ => QueryTotalKind.Sum,
    };

    /// <summary>Takes the results of <see cref="Stored"/>.</summary>
    public (long Count, object? Value) Take(Queue<decimal?> numbers) => (
        method is nameof(Enumerable.Count) or nameof(Enumerable.Average) ? (long)numbers.Dequeue()! : 0,
        operand is null ? null : numbers.Dequeue());

    public (long Count, object? Value) Add((long Count, object? Value) total, object document)
    {
        if ((operand is null ? document : operand.Read(document)) is not { } value)
            return total;
        return (total.Count + 1, Kind switch
        {
            QueryTotalKind.Count => null,
            QueryTotalKind.Sum when _isFloating => (double)(total.Value ?? 0d) + Convert.ToDouble(value, CultureInfo.InvariantCulture),
            QueryTotalKind.Sum => (decimal)(total.Value ?? 0m) + Convert.ToDecimal(value, CultureInfo.InvariantCulture),
            _ => total.Value is null || Precedes(value, total.Value) ? value : total.Value,
        });
    }

    /// <exception cref="InvalidOperationException">There are no values, and the result cannot be null.</exception>
    public object? Result((long Count, object? Value) total)
    {
        var plain = QueryExpressions.Plain(result);
        var value = method switch
        {
            nameof(Enumerable.Count) => total.Count,
            nameof(Enumerable.Sum) => total.Value ?? 0,
            nameof(Enumerable.Average) when total.Count == 0 => null,
            nameof(Enumerable.Average) when plain == typeof(decimal) => (decimal)total.Value! / total.Count,
            nameof(Enumerable.Average) => (total.Value as double? ?? (long)(decimal)total.Value!) / total.Count,
            _ => total.Value,
        };
        return value is null || plain.IsInstanceOfType(value)
            ? Required(value, result)
            : Convert.ChangeType(value, Type.GetTypeCode(plain), CultureInfo.InvariantCulture);
    }

    public static object? Required(object? value, Type type) => value is not null || QueryExpressions.CanBeNull(type)
        ? value
        : throw new InvalidOperationException($"The query has no value for a {type.Name}. Cast the property to {type.Name}? to get null.");

    private QueryTotal Of(QueryTerm number) => new(Kind, number) { IsInteger = QueryExpressions.Plain(type) != typeof(decimal) };

    private bool Precedes(object value, object best)
    {
        var order = value is string text ? CodePointOrder.Instance.Compare(text, (string)best) : ((IComparable)value).CompareTo(best);
        return Kind == QueryTotalKind.Min ? order < 0 : order > 0;
    }
}
