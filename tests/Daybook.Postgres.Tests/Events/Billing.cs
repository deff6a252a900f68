namespace Daybook.Postgres.Tests.Events;

[EventType("billing.paid.v1")]
public sealed record Paid(decimal Amount, string Note);

[EventType("billing.received.v1")]
public sealed record Received(decimal Amount, string Note);

[EventType("billing.joined.v1")]
public sealed record Joined([PersonalData] string? Name, string Plan, [PersonalData(Replacement = "(erased)")] string Email);

[EventType("billing.referred.v1")]
public sealed record Referred([Tag] string Member, [Tag] string Account);

public sealed record Account(decimal Balance)
{
    public static Account Create(Paid e) => new(-e.Amount);

    public static Account Create(Received e) => new(e.Amount);

    public Account Apply(Paid e) => new(Balance - e.Amount);

    public Account Apply(Received e) => new(Balance + e.Amount);

    public Account Apply(Referred e) => this;
}

public sealed record Member(string? Name)
{
    public static Member Create(Joined e) => new(e.Name);

    public Member Apply(Referred e) => this;
}

public sealed record Pay(string From, string To, decimal Amount, string Note = "");

public sealed record Join(string Member, [PersonalData] string Name, [PersonalData] string Email);

public sealed record Refer(string Member, string Account);

public static class BillingHandlers
{
    public static Decision Handle(Pay c, Account? from, Account? to) =>
        Decision.On(c.From).Emit(new Paid(c.Amount, c.Note)).On(c.To).Emit(new Received(c.Amount, c.Note));

    public static Decision Handle(Join c, Member? member) => Decision.Emit(new Joined(c.Name, "gold", c.Email));

    public static Decision Handle(Refer c, Member member, Account account) => Decision.Emit(new Referred(c.Member, c.Account));
}
