using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Tenants;

// An application that knows nothing of tenants.

public sealed record Join(string Member, string Email, string Squad);

public sealed record Give(string From, string To, int Points);

public sealed record Reward(string Member, int Points);

public sealed record Promise(string Member, int Points, int InSeconds);

public sealed record Note(string Sheet, string Member, string Text);

[EventType("club.joined")]
public sealed record Joined(string Email, [Tag("squad")] string Squad);

[EventType("club.scored")]
public sealed record Scored(int Points);

[EventType("club.noted")]
public sealed record Noted([DataSubject("member")] string Member, [PersonalData] string? Text);

public sealed record Member([Unique("email-taken")] string Email, int Points)
{
    public static Member Create(Joined e) => new(e.Email, 0);

    public Member Apply(Scored e) => this with { Points = Points + e.Points };
}

public sealed record Squad(int Size)
{
    public static Squad Create(Joined _) => new(1);

    public Squad Apply(Joined _) => new(Size + 1);
}

public sealed record Sheet(string? Text)
{
    public static Sheet Create(Noted e) => new(e.Text);
}

public static class ClubHandlers
{
    public static Decision Handle(Join c, Member? member) => Decision.Emit(new Joined(c.Email, c.Squad));

    public static Decision Handle(Give c, Member from, Member to) =>
        Decision.On(c.From).Emit(new Scored(-c.Points)).On(StreamId.For("member", c.To)).Emit(new Scored(c.Points));

    public static Decision Handle(Reward c, Member member) => Decision.Emit(new Scored(c.Points));

    public static Decision Handle(Promise c, Member member, CommandContext context) =>
        Decision.Nothing.Schedule(new Reward(c.Member, c.Points), context.Time.AddSeconds(c.InSeconds), "promise");

    public static Decision Handle(Note c, Sheet? sheet) => Decision.Emit(new Noted(c.Member, c.Text));
}

public sealed record Standing(string Key, int Points);

[Projection("standings", Handles = HandledRemovals.AggregateDeletion)]
public sealed class Standings : IDocumentProjection<Standing>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body switch
    {
        Joined or Scored => [projected.Recorded.Stream.Value["member/".Length..]],
        Noted { Text: ['@', ..] key } => [key],
        DataSubjectForgotten e => [e.Subject["member/".Length..]],
        AggregateDeleted e when e.Stream.StartsWith("member/", StringComparison.Ordinal) => [e.Stream["member/".Length..]],
        _ => [],
    };

    public Standing? Apply(string key, Standing? document, ProjectedEvent projected) =>
        projected.Body is DataSubjectForgotten or AggregateDeleted ? null
            : new(key, (document?.Points ?? 0) + ((projected.Body as Scored)?.Points ?? 0));
}

/// <summary>Gives each new member as many points as the squad has members.</summary>
[Reaction("welcome", Start = ReactionStart.Beginning)]
public sealed class Welcome : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Joined;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        var squad = await context.Book.ReadAsync<Squad>(((Joined)context.Event).Squad, cancellationToken: cancellationToken);
        var reward = new Reward(context.Recorded.Stream.Value["member/".Length..], squad.State!.Size);
        await context.SendAsync(reward, options: new CommandOptions { CorrelationId = "own" }, cancellationToken: cancellationToken);
    }
}
