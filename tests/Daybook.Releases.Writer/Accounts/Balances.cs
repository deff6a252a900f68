using System.Linq.Expressions;
using Daybook.Postgres.Queries;
using Daybook.Projections;

namespace Daybook.Releases.Accounts;

public enum Size { Small, Large }

public sealed record Balance(decimal Amount, int Events, Size Size, DateOnly Day, string Memo);

[Projection(Name, Version = 1)]
public sealed class Balances : IDocumentProjection<Balance>, IIndexedDocuments<Balance>
{
    public const string Name = "balances";

    /// <summary>The memo of an event that no balance includes.</summary>
    public const string Poison = "poison";

    private int _applied;

    /// <summary>Whether it fails at <see cref="Poison"/>, so that an operator has to skip the event.</summary>
    public bool Fails { get; set; }

    /// <summary>How many events this instance was given.</summary>
    public int Applied => _applied;

    public IEnumerable<Expression<Func<Balance, object?>>> Indexed => [balance => balance.Amount, balance => balance.Size];

    public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
        projected.Body is Moved { Memo: Poison } && !Fails ? [] : [projected.Recorded.Stream.Value];

    public Balance? Apply(string key, Balance? document, ProjectedEvent projected)
    {
        Interlocked.Increment(ref _applied);
        var moved = projected.Body as Moved;
        if (moved?.Memo == Poison)
            throw new InvalidOperationException("This event cannot be projected.");
        var (amount, events) = ((document?.Amount ?? 0) + (moved?.Amount ?? 0), (document?.Events ?? 0) + 1);
        return new(amount, events, amount > 1000 ? Size.Large : Size.Small, new DateOnly(2026, 1, 1).AddDays(events), moved?.Memo ?? "");
    }
}
