namespace Daybook.Dashboard.Tests;

public sealed record Join(string Member, string Email);

public sealed record Remind(string Member, string Timer, int Days);

public sealed record Silence(string Member, string Timer);

[EventType("shop.joined.v1")]
public sealed record Joined(string Email);

public sealed record Member([Unique("email-taken")] string Email)
{
    public static Member Create(Joined e) => new(e.Email);
}

/// <summary>Uses the features for which the engine records events of its own: unique values and timers.</summary>
public static class MemberHandlers
{
    public static Decision Handle(Join c, Member? member) => Decision.Emit(new Joined(c.Email));

    public static Decision Handle(Remind c, Member member, CommandContext context) =>
        Decision.On(c.Member).Schedule(new Silence(c.Member, c.Timer), context.Time.AddDays(c.Days), c.Timer);

    public static Decision Handle(Silence c, Member member) => Decision.On(c.Member).Cancel(c.Timer);
}
