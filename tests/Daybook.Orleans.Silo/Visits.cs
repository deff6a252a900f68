using Daybook.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Orleans.Silo;

[EventType("visits.stamped.v1")]
public sealed record VisitStamped(int Number);

public sealed record Visit(string Stamps)
{
    public static Visit Create(VisitStamped e) => new($"{e.Number}");

    public Visit Apply(VisitStamped e) => new($"{Stamps}{e.Number}");
}

/// <summary>Is accepted any number of times and in any order, so that mistakes show. Number 0 is rejected.</summary>
public sealed record StampVisit(string Visit, int Number);

public static class VisitHandlers
{
    public static Decision Handle(StampVisit c, Visit? visit) =>
        c.Number == 0 ? Decision.Reject("zero") : Decision.Emit(new VisitStamped(c.Number));
}

public sealed class VisitsDb(DbContextOptions<VisitsDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddDaybookOutbox("entity_outbox");
}

/// <summary>A seeded bug: each attempt of the relay has a new id. Only a fault between a command and the deletion of its row shows it.
/// </summary>
[Authorizes(false)]
public sealed class UnstableIds(IServiceProvider services) : ICommandBehavior
{
    public ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
        id.Value.Version == 4 ? next(options)
            : services.GetRequiredService<IDaybook>().SendAsync(command, new CommandId(Guid.NewGuid()), options, cancellationToken);
}
