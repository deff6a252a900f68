#pragma warning disable CS1591 // the handlers explain the types

using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Servers.Leaks;

[EventType("cards.charged")]
public sealed record CardCharged([Tag] string Payer, [Tag] string Merchant, string Card, int Amount);

[EventType("cards.looked")]
public sealed record CardShown;

public sealed record Payer(string Card, int Paid)
{
    public static Payer Create(CardCharged e) => new(e.Card, e.Amount);

    public Payer Apply(CardCharged e) => new(e.Card, Paid + e.Amount);

    public Payer Apply(CardShown e) => this;
}

public sealed record Merchant(string Note)
{
    public static Merchant Create(CardCharged e) => new($"last paid with {e.Card}");

    public Merchant Apply(CardCharged e) => this with { Note = Create(e).Note };
}

public sealed record ChargeCard(string Payer, string Merchant, string Card, int Amount);

public sealed record ShowCard(string Payer);

public sealed record BlockCard(string Payer);

public sealed record RenewCard(string Payer, string Card);

public sealed record CardSlip(string Card)
{
    public override string ToString() => "slip";
}

/// <summary>An application that copies a card number everywhere: into tagged events, two states, results, rejections and timers.</summary>
public static class CardHandlers
{
    /// <summary>When cards are renewed; later than any test lasts.</summary>
    public static DateTimeOffset Renewal { get; } = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static Decision<CardSlip> Handle(ChargeCard c, Payer? payer, Merchant? merchant) =>
        Decision.Emit(new CardCharged(c.Payer, c.Merchant, c.Card, c.Amount))
            .On(c.Payer).Schedule(new RenewCard(c.Payer, c.Card), Renewal, "renew").Return(new CardSlip(c.Card));

    public static Decision<CardSlip> Handle(ShowCard c, Payer payer) => Decision.Emit(new CardShown()).Return(new CardSlip(payer.Card));

    public static Decision Handle(BlockCard c, Payer payer) => Decision.Reject("in-use", $"The card {payer.Card} is in use.");

    public static Decision Handle(RenewCard c, Payer payer) => Decision.Emit(new CardCharged(c.Payer, "bank", c.Card, 0));
}

/// <summary>Gives up on every charge of 13, which leaves the card in a dead letter and in its error.</summary>
[Reaction("fraud")]
public sealed class FraudCheck : IReaction
{
    public const int Suspicious = 13;

    public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is CardCharged { Amount: Suspicious };

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        throw new InvalidOperationException($"Nobody knows the card {((CardCharged)context.Event).Card}.");
}
