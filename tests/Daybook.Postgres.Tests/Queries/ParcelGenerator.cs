using System.Linq.Expressions;

#pragma warning disable CA1304, CA1309, CA1310, CA1311, CA1829, CA1860, CA1862 // the conditions are as people write them

#pragma warning disable CA1826 // users write Count() on lists too

namespace Daybook.Postgres.Tests.Queries;

/// <summary>Generates parcels, and conditions that C# can run on each of them.</summary>
internal sealed class ParcelGenerator(int seed)
{
    private static readonly string[] s_texts =
    [
        "", "a", "A", "ab", "Ab.", "b", "%", "_", "a\\b", "[a]", "^-]", "a\n", "é", "É", "ß", "ς", "Σ", "K", "\u212A", "k", "ı", "I", "😀",
        "𐐀", "𐐨", "it's", "true", "17", "a\u0001",
    ];

    private static readonly decimal[] s_amounts =
    [
        0, 1, 1.5m, 1.50m, -2.25m, 3, 10m / 3, 1m / 3, 2m / 3, 0.5m, 0.0000000000000000000000000005m, 7.9228162514264337593543950335m,
        123456789012.123456789012345m,
    ];

    private static readonly DateTimeOffset s_newYear = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Random _random = new(seed);

    internal T Any<T>(params T[] values) => values[_random.Next(values.Length)];

    internal Parcel Parcel(int id) => new(
        id, Text() + Any("", "", Text(), "\0"), Any(null, Text(), "a\0"), Any(0, 1, 2, 3, -3, int.MaxValue), Any<int?>(null, 0, 2),
        Any(0, 2, -7, 1L << 40), Any(s_amounts), Any(s_amounts), Any(0, 0.1, 0.2, -1.5), (Care)Any(0, 1, 2, 3, 129),
        (DayOfWeek)_random.Next(3), Any<bool?>(null, false, true), Time(), Time().UtcDateTime, DateOnly.FromDateTime(Time().DateTime),
        Some(Tag), [.. Some(Small)], [.. Some(Tag)], Some(() => new ParcelLine(Tag(), Small(), Any(s_amounts), new(Small()), Some(Tag))),
        Some(Tag).Distinct().ToDictionary(key => key, _ => Small()), Some(Tag).Distinct().ToDictionary(key => key, _ => Any(null, Tag())),
        new() { [Tag()] = 1 });

    /// <summary>Joins and negates conditions of all kinds.</summary>
    internal Expression<Func<Parcel, bool>> Condition(int depth = 2)
    {
        var first = depth == 0 || _random.Next(3) == 0 ? Any([.. InSql(), .. InProcess()]) : null;
        var left = first ?? Condition(depth - 1);
        var body = left.Body;
        if (first is null)
        {
            var right = new Renaming(Condition(depth - 1), left.Parameters[0]).Body;
            body = Any(false, true) ? Expression.AndAlso(body, right) : Expression.OrElse(body, right);
        }
        return left.Update(_random.Next(3) == 0 ? Expression.Not(body) : body, left.Parameters);
    }

    /// <summary>Conditions that PostgreSQL runs alone.</summary>
    internal Expression<Func<Parcel, bool>>[] InSql() => [.. OnTexts(Any(s_texts[..^1])), .. OnCollections(Tag(), Small()), .. OnValues()];

    internal Expression<Func<Parcel, bool>>[] InProcess()
    {
        var (text, tag, n, amount) = (Text(), Tag(), Small(), Any(s_amounts));
        int[] years = [2025, 2027];
        return
        [
            o => o.Title == o.Note, o => o.Title != o.Note, o => o.Title.Contains("a\u0001"), o => o.Title.EndsWith(text),
            o => o.Title.Length > n, o => o.Title.Trim() == text, o => string.IsNullOrWhiteSpace(o.Note), o => o.Title + o.Note == text,
            o => o.Note != null && o.Title.Contains(o.Note), o => o.Weight * 3 > 0.3, o => o.Price / 3 > amount,
            o => Math.Abs(o.Serial) > n, o => o.At.AddDays(n).Year == 2026, o => (o.At - s_newYear).TotalHours > n,
            o => years.Contains(o.At.Year), o => (o.Limit.HasValue ? o.Limit.Value : o.Count) > n, o => o.Loose.ContainsKey(tag),
            o => o.Tags.Contains(tag, StringComparer.OrdinalIgnoreCase), o => o.Tags.Contains(o.Title), o => o.Stock.Count > n,
            o => o.Stock.Any(pair => pair.Value > n), o => o.Stock.Keys.Contains(tag), o => o.Tags.All(each => each.Length == 1),
            o => o.Tags.Any() == o.IsGift, o => o.Count != 0 && o.Serial / o.Count > n, o => o.Pickup.ToString() == "Monday",
        ];
    }

    private static Expression<Func<Parcel, bool>>[] OnTexts(string text) =>
    [
        o => o.Title.Contains(text), o => o.Title.Contains('a'), o => o.Title.Contains(text, StringComparison.OrdinalIgnoreCase),
        o => o.Title.EndsWith(text, StringComparison.Ordinal), o => o.Title.EndsWith(text, StringComparison.OrdinalIgnoreCase),
        o => o.Title.StartsWith(text, StringComparison.OrdinalIgnoreCase), o => o.Title.Equals(text), o => string.Equals(text, o.Note),
        o => string.Equals(o.Note, text, StringComparison.OrdinalIgnoreCase), o => text.Equals(o.Note, StringComparison.OrdinalIgnoreCase),
        o => string.IsNullOrEmpty(o.Note), o => o.Title.ToLower() == text, o => o.Title.ToUpperInvariant() != text,
        o => o.Title.ToLowerInvariant().Contains(text), o => (o.Note ?? "") == text, o => (o.Note ?? o.Title).Contains(text),
    ];

    private Expression<Func<Parcel, bool>>[] OnCollections(string tag, int n)
    {
        var tags = Some(Tag);
        return
        [
            o => o.Tags.Contains(tag), o => o.Sizes.Contains(n), o => o.Zones.Contains(tag), o => o.Sizes.Contains(o.Count),
            o => o.Tags.Any(), o => o.Tags.Length == n, o => o.Sizes.Count > n, o => o.Lines.Count() < n, o => o.Sizes.Exists(x => x > n),
            o => o.Tags.Any(each => tags.Contains(each)), o => tags.All(each => o.Tags.Contains(each)),
            o => tags.Any(each => o.Title.Contains(each)), o => o.Sizes.All(size => size != n), o => o.Lines.Any(line => line.Sku == tag),
            o => o.Lines.Any(line => line.Maker == new BuyerId(n)), o => o.Lines.Any(line => line.Sku == tag && line.Quantity > n),
            o => o.Lines.All(line => line.Quantity * line.Price > o.Paid || o.Count == n), o => o.Lines.Count(line => line.Price > 1) == n,
            o => o.Lines.Any(line => line.Marks.Contains(tag)), o => o.Lines.Any(line => o.Sizes.Any(size => size > line.Quantity)),
            o => o.Tags.Any(each => each.StartsWith(tag, StringComparison.Ordinal)), o => o.Stock.ContainsKey(tag),
            o => o.Stock.ContainsKey(tag) && o.Stock[tag] >= n, o => o.Stock.GetValueOrDefault(tag) == n,
            o => o.Stock.GetValueOrDefault(tag, 2) > o.Count, o => o.Labels.ContainsKey(tag) && o.Labels[tag] == null,
            o => o.Labels.GetValueOrDefault(tag) == "a",
        ];
    }

    private Expression<Func<Parcel, bool>>[] OnValues()
    {
        var (n, amount, other, time, care) = (Small(), Any(s_amounts), Any(s_amounts), Time(), (Care)Any(0, 1, 3, 128));
        var (product, sum) = (amount * other, amount + other);
        return
        [
            o => o.At.Year == 2026, o => o.At.Month == 12, o => o.At.Day > n, o => o.At.Hour < n, o => o.Due.Minute == 59,
            o => o.Due.Second == 59, o => o.At.Date == time.Date, o => o.Due.Date < time.Date, o => o.Day.DayOfWeek == time.DayOfWeek,
            o => o.Day.DayOfYear > 300, o => o.Care.HasFlag(care), o => (o.Care & care) != 0,
            o => (o.Care | Care.Cold) == Care.Cold, o => o.Price > o.Paid, o => o.Count == o.Limit, o => o.Count <= o.Serial,
            o => o.Price >= o.Count, o => o.Limit != o.Count, o => o.Count + n > 2, o => o.Count * o.Count == 1, o => o.Serial - n < 0,
            o => o.Count / 2 == -1, o => o.Serial % 2 == -1, o => o.Limit + 1 > n, o => o.Price - o.Paid > amount,
            o => o.Price * other == product, o => o.Price + other == sum, o => o.Price * o.Count >= o.Paid, o => (o.Limit ?? n) > 1,
            o => o.IsGift ?? false, o => o.IsGift == true, o => o.Limit < n, o => o.Count >= n, o => o.Limit.HasValue,
        ];
    }

    private string Text() => Any(s_texts);

    private string Tag() => Any("a", "A", "ab", "true", "17", "é\"'");

    private int Small() => _random.Next(4);

    private DateTimeOffset Time() =>
        s_newYear.AddHours(Any(-25, -1, 0, 1, 30)).AddTicks(Any(0, -1)).ToOffset(TimeSpan.FromHours(Any(-5, 0, 2)));

    private T[] Some<T>(Func<T> next) => [.. Enumerable.Range(0, Small()).Select(_ => next())];

    private sealed class Renaming(LambdaExpression lambda, ParameterExpression parameter) : ExpressionVisitor
    {
        internal Expression Body => Visit(lambda.Body);

        protected override Expression VisitParameter(ParameterExpression node) => node == lambda.Parameters[0] ? parameter : node;
    }
}
