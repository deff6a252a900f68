using Daybook.EntityFrameworkCore;
using Daybook.Projections;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.EntityFramework;

/// <summary>The ways in which projections use a context.</summary>
public enum Way
{
    Find,
    Query,
    UpdateCopy,
    Remove,
    SetDirectly,
    AddCount,
}

public sealed record Change(Way Way, string Customer, int Amount)
{
    /// <summary>What it does to the rows, without Entity Framework.</summary>
    public void ApplyTo(SortedDictionary<string, decimal> rows)
    {
        if (Way == Way.Remove)
            rows.Remove(Customer);
        else if (Way != Way.SetDirectly)
            rows[Customer] = rows.GetValueOrDefault(Customer) + (Way == Way.AddCount ? rows.Count : Amount);
        else if (rows.ContainsKey(Customer))
            rows[Customer] = Amount;
    }
}

/// <summary>A projection whose context a test can configure differently for each batch.</summary>
[Projection("till")]
public class Till(DbContextOptions<Shop> options) : EntityProjection<Shop>(options)
{
    internal Func<DbContextOptions<Shop>, Shop> Create { get; set; } = given => new Shop(given);

    protected override Shop CreateContext(DbContextOptions<Shop> options) => Create(options);

    protected override async ValueTask ApplyAsync(Shop context, ProjectedEvent projected, CancellationToken cancellationToken)
    {
        var (way, id, amount) = (Change)projected.Body;
        var row = context.Customers.Where(c => c.Id == id);
        var found = way == Way.Query ? await row.SingleOrDefaultAsync(cancellationToken)
            : await context.Customers.FindAsync([id], cancellationToken);
        decimal value = way == Way.AddCount ? await context.Customers.CountAsync(cancellationToken) : amount;
        if (way == Way.SetDirectly)
            await row.ExecuteUpdateAsync(set => set.SetProperty(c => c.Spent, value), cancellationToken);
        else if (way == Way.Remove)
            context.RemoveRange(new[] { found }.OfType<Customer>());
        else if (found is null)
            context.Add(new Customer { Id = id, Spent = value });
        else if (way == Way.UpdateCopy)
            context.Update(new Customer { Id = id, Spent = found.Spent + value });
        else
            found.Spent += value;
    }
}

[Projection("till")]
public sealed class PreloadingTill(DbContextOptions<Shop> options) : Till(options)
{
    protected override async ValueTask LoadAsync(Shop context, IReadOnlyList<ProjectedEvent> events, CancellationToken cancellationToken)
    {
        var ids = events.Select(e => ((Change)e.Body).Customer).ToArray();
        await context.Customers.Where(c => ids.Contains(c.Id)).LoadAsync(cancellationToken);
    }
}
