using Daybook.Core.Tests.Tenants;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Removals;

// Further commands of the club, which carry the data of one member into other places.

public sealed record Ask(string Member);

public sealed record Tally(string Member);

public sealed record Peek(string From, string To);

public sealed record Pledge(string From, string To, int Points);

public sealed record Greet(string Member, string Friend, int Points, bool IsDue);

public sealed record Vouch(string Member, string Friend);

public static class DeskHandlers
{
    public static Decision Handle(Vouch c, Member member, IAggregates<Member> members) =>
        Decision.Reject("too-few", $"{c.Friend} has {members.Get(c.Friend).Points}");

    public static Decision<string> Handle(Ask c, Member member) => Decision.Nothing.Return($"has {member.Points}");

    public static Decision<string> Handle(Tally c, Member member) => Decision.Emit(new Scored(0)).Return($"has {member.Points}");

    public static Decision<string> Handle(Peek c, Member from, Member to) =>
        Decision.On(c.From).Emit(new Scored(0)).Return($"has {to.Points}");

    public static Decision Handle(Pledge c, [KeyedBy(nameof(Pledge.From))] Member from, CommandContext context) =>
        Decision.Nothing.Schedule(new Give(c.From, c.To, c.Points), context.Time.AddHours(1), "pledge");

    public static Decision Handle(Greet c, Member member, Member? friend, CommandContext context) => c.IsDue
        ? Decision.On(c.Member).Emit(new Scored(c.Points))
        : Decision.On(c.Member).Schedule(c with { IsDue = true }, context.Time.AddHours(1), "greeting");
}

/// <summary>What a test lets <see cref="Clerk"/> do with each <see cref="Scored"/>.</summary>
public sealed class Desk
{
    public GiveUp Then { get; init; } = GiveUp.Park;

    public int? MaxAttempts { get; init; }

    public Func<ReactionContext, Task> Work { get; set; } = _ => Task.CompletedTask;

    public int Done { get; set; }

    internal void Run(Func<ClubBook, Task> test) =>
        ClubBook.Run(test, book => book.AddHandlers(typeof(DeskHandlers)).AddReaction<Clerk>(), this);
}

[Reaction("clerk")]
public sealed class Clerk(Desk desk) : IReaction
{
    public RetryPolicy Retry => new() { MaxAttempts = desk.MaxAttempts, Then = desk.Then, MaxDelay = TimeSpan.FromSeconds(1) };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Scored;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        await desk.Work(context);
        desk.Done++;
    }
}
