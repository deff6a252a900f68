using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;

namespace Daybook.Testing.Compliance;

/// <summary>Generates offers, conditions and sort keys from a few awkward values for each property, so that many of them meet.</summary>
/// <param name="seed">Decides what is generated.</param>
/// <param name="only">The properties that conditions and sort keys use; null for all.</param>
internal sealed class OfferGenerator(int seed, string[]? only = null)
{
    private static readonly DateTimeOffset s_noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly ParameterExpression s_offer = Expression.Parameter(typeof(Offer), "o");
    private static readonly MemberExpression s_title = Expression.Property(s_offer, nameof(Offer.Title));
    private static readonly string[] s_starts = ["", "a", "A", "a ", "e", "é", "%", "_", "😀", "a\u0001", "\U0010FFFF"];

    private static readonly StringComparison[] s_startComparisons =
        [StringComparison.Ordinal, StringComparison.Ordinal, StringComparison.OrdinalIgnoreCase, StringComparison.InvariantCulture];

    private static readonly (PropertyInfo Property, object?[] Values)[] s_columns =
    [
        Column(o => o.Title, null, "", "a", "A", "a ", "é", "e\u0301", "\uFFFD", "😀", "%_\\'\"", "null", "a\0b", "a\u0001c"),
        Column(o => o.Price, -1.5m, 0m, 0.1m, 0.10m, 1m, 16777217m, 0.1000000000000000000000000001m, decimal.MaxValue),
        Column(o => o.Weight, -1e-7, -0.0, 0, 0.1, 0.1 + 0.2, 0.3, 1e21, double.Epsilon, double.MaxValue),
        Column(o => o.Ratio, -0.1f, 0, 0.1f, 0.3f, 0.5f, 16777216f, float.MaxValue),
        Column(o => o.Score, double.NaN, -1, 0, 0.1, 2),
        Column(o => o.Rank, null, int.MinValue, -1, 0, 2, 16777216, 16777217, int.MaxValue),
        Column(o => o.Serial, long.MinValue, -1, 0, 2, 1L << 53, (1L << 53) + 1, long.MaxValue),
        Column<byte>(o => o.Stars, 0, 1, 2, 200),
        Column<short>(o => o.Debt, -2, 0, 1, 300),
        Column(o => o.DoubleStars, 0, 2, 3, 400),
        Column(o => o.StarsAbovePar, -2, 0, 1, 198),
        Column(o => o.Grade, 'A', 'a', '1', 'é', '\uFFFD'),
        Column(o => o.IsNew, false, true),
        Column(o => o.State, OfferState.Open, OfferState.Sold, OfferState.Closed, (OfferState)(-1)),
        Column(o => o.Named, null, OfferState.Open, OfferState.Sold, OfferState.Closed, (OfferState)10),
        Column(o => o.Code, new("a"), new("A"), new OfferCode("b")),
        Column(o => o.At, DateTimeOffset.MinValue, s_noon.AddYears(-70).AddTicks(3), s_noon.AddTicks(-1), s_noon, s_noon.AddTicks(1),
            s_noon.ToOffset(TimeSpan.FromHours(5.5)), s_noon.AddSeconds(0.5).ToOffset(TimeSpan.FromHours(-9)), DateTimeOffset.MaxValue),
        Column(o => o.Ends, s_noon, s_noon.AddSeconds(0.5), s_noon.AddSeconds(1), s_noon.ToOffset(TimeSpan.FromHours(-3))),
        Column(o => o.Clock, DateTime.MinValue, s_noon.DateTime, s_noon.UtcDateTime, s_noon.UtcDateTime.AddTicks(1), DateTime.MaxValue),
        Column(o => o.Day, DateOnly.MinValue, new(2026, 2, 28), new(2026, 10, 1)),
        Column(o => o.DayFirst, new(2026, 2, 28), new DateOnly(2026, 10, 1)),
        Column(o => o.Opens, TimeOnly.MinValue, new(9, 0), new(9, 0, 0, 500), TimeOnly.MaxValue),
        Column(o => o.Lasting, TimeSpan.FromHours(-1), TimeSpan.FromHours(23), TimeSpan.FromDays(1)),
        Column(o => o.Seller, Guid.Empty, new(1, -1, 0, new byte[8]), new(1, 1, 0, new byte[8]), Guid.AllBitsSet),
    ];

    private static readonly Type[] s_numbers =
    [
        typeof(short), typeof(int), typeof(uint), typeof(long), typeof(ulong), typeof(float), typeof(double), typeof(double),
        typeof(decimal),
    ];

    private static readonly double[] s_operands = [-1.5, -1, 0, 0.1, 0.3, 1, 1.5, 97, 16777216, 5e9, 1L << 53, double.NaN];

    private static readonly ExpressionType[] s_comparisons =
    [
        ExpressionType.Equal, ExpressionType.NotEqual, ExpressionType.LessThan, ExpressionType.LessThanOrEqual,
        ExpressionType.GreaterThan, ExpressionType.GreaterThanOrEqual,
    ];

    private readonly Random _random = new(seed);
    private readonly (PropertyInfo Property, object?[] Values)[] _queried =
        Array.FindAll(s_columns, column => only?.Contains(column.Property.Name) != false);

    /// <summary>Every value of every property occurs if there are at least 13 offers.</summary>
    public Offer[] Offers(int count)
    {
        var offers = Enumerable.Range(10, count).Select(i => new Offer(i.ToString(CultureInfo.InvariantCulture))).ToArray();
        foreach (var (property, values) in s_columns.Where(column => column.Property.CanWrite))
        {
            _random.Shuffle(offers);
            for (var i = 0; i < offers.Length; i++)
                property.SetValue(offers[i], values[i % values.Length]);
        }
        return offers;
    }

    public Expression<Func<Offer, bool>> Condition() => Expression.Lambda<Func<Offer, bool>>(
        _random.Next(4) == 0 ? Expression.AndAlso(Comparison(), Comparison()) : Comparison(), s_offer);

    /// <summary>Comparisons, lists and prefixes, joined by <c>||</c> and <c>&amp;&amp;</c>.</summary>
    public Expression<Func<Offer, bool>> Compound() => Expression.Lambda<Func<Offer, bool>>(Compound(depth: 2), s_offer);

    public Expression<Func<Offer, object?>> SortKey()
    {
        var property = Any(_queried).Property;
        var key = Cast(Expression.Property(s_offer, property), CastsOf(property.PropertyType));
        return Expression.Lambda<Func<Offer, object?>>(Expression.Convert(key, typeof(object)), s_offer);
    }

    public T Any<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private BinaryExpression Comparison()
    {
        var (property, values) = Any(_queried);
        var (type, casts) = (property.PropertyType, CastsOf(property.PropertyType));
        var member = Cast(Expression.Property(s_offer, property), casts);
        var operand = casts.Length > 0 && _random.Next(3) == 0
            ? Expression.Convert(Expression.Constant(Any(s_operands)), member.Type)
            : Cast(Expression.Constant(Any(values), type), casts);
        var hasOrder = type != typeof(string) && type != typeof(bool) && type != typeof(OfferCode);
        var comparison = Any(hasOrder ? s_comparisons : s_comparisons[..2]);
        return _random.Next(2) == 0
            ? Expression.MakeBinary(comparison, member, operand)
            : Expression.MakeBinary(comparison, operand, member);
    }

    private Expression Compound(int depth) => _random.Next(depth == 0 ? 4 : 9) switch
    {
        0 => Negated(List()),
        1 => Expression.AndAlso(Expression.NotEqual(s_title, Expression.Constant(null)), Negated(Start())),
        2 or 3 => Comparison(),
        4 => List(),
        5 => Expression.AndAlso(Compound(depth - 1), Compound(depth - 1)),
        _ => Expression.OrElse(Compound(depth - 1), Compound(depth - 1)),
    };

    private Expression Negated(Expression condition) => _random.Next(3) == 0 ? Expression.Not(condition) : condition;

    private MethodCallExpression List()
    {
        var (property, values) = Any(_queried);
        var (type, member) = (property.PropertyType, Expression.Property(s_offer, property));
        var array = Array.CreateInstance(type, _random.Next(4));
        for (var i = 0; i < array.Length; i++)
            array.SetValue(Any(values), i);
        return Any([null, typeof(List<>), typeof(HashSet<>)])?.MakeGenericType(type) is { } collection
            ? Expression.Call(Expression.Constant(Activator.CreateInstance(collection, array as object)), "Contains", [], member)
            : Expression.Call(typeof(Enumerable), nameof(Enumerable.Contains), [type], Expression.Constant(array), member);
    }

    private MethodCallExpression Start() => Expression.Call(s_title, nameof(string.StartsWith), [], _random.Next(4) == 0
        ? [Expression.Constant(Any(['a', 'e', '%', '\uFFFD']))]
        : [Expression.Constant(Any(s_starts)), Expression.Constant(Any(s_startComparisons))]);

    /// <summary>As in C#, enums, characters and small numbers become integers first.</summary>
    private Type[] CastsOf(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (Type.GetTypeCode(type) is < TypeCode.Char or > TypeCode.Decimal)
            return [];
        Type[] first = type.IsEnum || Type.GetTypeCode(type) < TypeCode.Int32 ? [typeof(int)] : [];
        Type[] casts = _random.Next(2) == 0 ? first : [.. first, Any(s_numbers)];
        return type == declared ? casts : [.. casts.Select(cast => typeof(Nullable<>).MakeGenericType(cast))];
    }

    private static Expression Cast(Expression value, Type[] casts) =>
        casts.Aggregate(value, (inner, type) => Expression.Convert(inner, type));

    private static (PropertyInfo, object?[]) Column<T>(Expression<Func<Offer, T>> property, params T[] values) =>
        ((PropertyInfo)((MemberExpression)property.Body).Member, [.. values.Cast<object?>()]);
}
