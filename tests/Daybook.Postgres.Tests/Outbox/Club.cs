using System.Text.Json.Serialization;
using Daybook.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.Outbox;

[EventType("club.noted.v1")]
public sealed record DiaryNoted(string Text);

public sealed record Diary(string Text)
{
    public static Diary Create(DiaryNoted e) => new(e.Text);

    public Diary Apply(DiaryNoted e) => new(Text + e.Text);
}

/// <summary>Is accepted any number of times, so that a duplicate shows.</summary>
public sealed record Jot(string Diary, string Text);

public sealed record Amend(string Diary, string Text);

public sealed record Sign(string Diary, [property: PersonalData] string? Name);

public sealed record Share(string From, string To, string Text)
{
    [JsonIgnore]
    public int Note { get; init; }
}

public static class DiaryHandlers
{
    public static Decision Handle(Share c, Diary? from, Diary? to) =>
        Decision.On(c.From).Emit(new DiaryNoted(c.Text)).On(c.To).Emit(new DiaryNoted(c.Text));

    public static Decision Handle(Jot c, Diary? diary) => Decision.Emit(new DiaryNoted(c.Text));

    public static Decision Handle(Amend c, Diary diary) =>
        diary.Text.EndsWith('.') ? Decision.Reject("ended") : Decision.Emit(new DiaryNoted(c.Text));

    public static Decision Handle(Sign c, Diary? diary) => diary is null
        ? throw new InvalidOperationException($"{c.Name} has no diary")
        : Decision.Emit(new DiaryNoted($"{c.Name?.Length ?? 0}"));
}

public sealed class ClubMember
{
    public required string Id { get; init; }
}

public sealed record Customer(string Id)
{
    public bool HasPaid { get; set; }
}

public sealed class ClubDb(DbContextOptions<ClubDb> options) : DbContext(options)
{
    public DbSet<ClubMember> Members => Set<ClubMember>();

    public DbSet<Customer> Customers => Set<Customer>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddDaybookOutbox();
}

/// <summary>Keeps commands in the outbox by failing them transiently, or rejects them before they reach the book.</summary>
[Authorizes(false)]
public sealed class Doorman : ICommandBehavior
{
    public Predicate<object> Holds { get; set; } = _ => false;

    public bool Rejects { get; set; }

    public CommandOptions? LastPassed { get; private set; }

    public ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
        Holds(command) ? throw new TimeoutException("The doorman is away.")
        : Rejects ? new(new Outcome.Rejected(id, "no-entry", null))
        : next(LastPassed = options);
}
