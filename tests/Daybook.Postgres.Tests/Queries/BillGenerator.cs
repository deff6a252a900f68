using System.Linq.Expressions;

namespace Daybook.Postgres.Tests.Queries;

/// <summary>Generates bills, and queries with what they mean in C#. A comparison whose cast fails there is false.</summary>
internal sealed class BillGenerator(int seed)
{
    private readonly Random _random = new(seed);

    internal static Func<Bill, T?> Guarded<T>(Expression<Func<Bill, T>> lambda)
    {
        var run = lambda.Compile(preferInterpretation: true);
        return bill =>
        {
            try
            {
                return run(bill);
            }
            catch (Exception error) when (error is InvalidCastException or NullReferenceException)
            {
                return default;
            }
        };
    }

    internal Bill Bill(int id)
    {
        var (amount, number, note, flag) = (_random.Next(4) * 1.5m, _random.Next(4), Any(null, "a", "ab"), Any(false, true));
        var payment = Any<Payment?>(null, new Card(amount, number, note, flag), new GoldCard(amount, number, note, flag, _random.Next(3)),
            new Voucher(amount, Any("XMAS", "1", "2"), note, flag));
        return new(id, payment, Any(false, true), _random.Next(4, 7), Any("Oslo", "Rome"), Any(null, "a"));
    }

    internal (Expression<Func<Bill, bool>> Lambda, Func<Bill, bool> Holds) Condition(int depth = 2)
    {
        if (depth == 0 || _random.Next(3) == 0)
        {
            var atom = Comparison();
            return (atom, Guarded(atom));
        }
        var (left, right, isBoth) = (Condition(depth - 1), Condition(depth - 1), Any(false, true));
        var other = new Renaming(left.Lambda.Parameters[0]).Visit(right.Lambda.Body);
        var body = isBoth ? Expression.AndAlso(left.Lambda.Body, other) : Expression.OrElse(left.Lambda.Body, other);
        return (Expression.Lambda<Func<Bill, bool>>(body, left.Lambda.Parameters),
            bill => isBoth ? left.Holds(bill) && right.Holds(bill) : left.Holds(bill) || right.Holds(bill));
    }

    internal Expression<Func<Bill, object?>> SortKey() => Any<Expression<Func<Bill, object?>>>(
        o => o.Id, o => o.Rank, o => o.City, o => o.Remark, o => o.Twice, o => o.IsArchived, o => ((Card)o.Payment!).Number,
        o => ((Voucher)o.Payment!).Number, o => ((Voucher)o.Payment!).Amount, o => (o.Payment as GoldCard)!.Points);

    internal Expression<Func<Bill, decimal?>> Number() => Any<Expression<Func<Bill, decimal?>>>(
        o => o.Rank, o => o.Twice, o => ((Card)o.Payment!).Amount, o => ((Card)o.Payment!).Number);

    internal T Any<T>(params T[] values) => values[_random.Next(values.Length)];

    private Expression<Func<Bill, bool>> Comparison()
    {
        var (n, note, city) = (_random.Next(4), Any(null, "a", "ab"), Any("Oslo", "Rome"));
        List<int> ids = [.. Enumerable.Range(0, Any(0, 2, 30)).Select(_ => _random.Next(40))];
        var (numbers, remarks) = (ids.Select(id => (long)id % 3).ToHashSet(), new List<string?> { note, "b" });
        return Any<Expression<Func<Bill, bool>>>(
            o => !o.IsArchived, o => o.Rank == n + 3, o => o.Rank > n + 3, o => o.City != city, o => o.Remark == note,
            o => o.Twice < n * 20, o => o.City.StartsWith('O'), o => ids.Contains(o.Id), o => !ids.Contains(o.Id),
            o => ids.Contains(o.Rank), o => !ids.Contains(o.Twice), o => remarks.Contains(o.Remark), o => !remarks.Contains(o.Remark),
            o => (ids.Contains(o.Id) && o.Rank > 4) || (ids.Contains(o.Id) && o.Twice < 30),
            o => (o.Id == n && o.Rank > 4) || (o.Id == n + 4 && o.Rank < 5) || (o.Id == n + 8 && o.Twice < 20),
            o => o.Payment is Card, o => !(o.Payment is GoldCard), o => o.Payment is IChecked, o => (o.Payment as Voucher) == null,
            o => null != (o.Payment as Card), o => (Card?)o.Payment != null, o => (Card?)o.Payment == null,
            o => ((Card)o.Payment!).Amount > n, o => ((Card)o.Payment!).Number == n, o => ((Card)o.Payment!).Number != n,
            o => ((Voucher)o.Payment!).Number == "1", o => ((Card)o.Payment!).Note == note, o => !((Card)o.Payment!).IsChecked,
            o => ((IChecked)o.Payment!).IsChecked, o => (o.Payment as GoldCard)!.Number <= n, o => ((Payment)(Card)o.Payment!).Amount < n,
            o => numbers.Contains(((Card)o.Payment!).Number), o => !numbers.Contains(((Card)o.Payment!).Number),
            o => !((Voucher)o.Payment!).Number.StartsWith('X'));
    }

    private sealed class Renaming(ParameterExpression parameter) : ExpressionVisitor
    {
        protected override Expression VisitParameter(ParameterExpression node) => parameter;
    }
}
