using System.Collections.Immutable;
using System.Globalization;
using Daybook.Servers.Leaks;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Redaction: card numbers in unmarked fields, which spread to two streams, their states, results, timers and dead letters.
/// </summary>
internal sealed class Cards(Scope scope) : Feature
{
    private static readonly string[] s_payers = ["ann", $"{Accounts.Group}:bob"], s_merchants = ["inn", $"{Accounts.Group}:pub"];

    /// <summary>The charges so far, with the cards that they were sent with.</summary>
    public ImmutableList<ChargeCard> Charges { get; private set; } = [];

    public Scope Scope => scope;

    public override void AddHandlers(DaybookBuilder book, int release) => book.AddHandlers(typeof(CardHandlers));

    public override void AddConsumers(DaybookBuilder book, int release, Outside outside) => book.AddReaction<FraudCheck>();

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket)
    {
        var payer = s_payers[random.Next(s_payers.Length)];
        if (Charges.Exists(charge => charge.Payer == payer) && random.Next(5) is var choice and < 3)
            return choice == 0 ? (new BlockCard(payer), "in-use") : (new ShowCard(payer), "accepted slip");

        // Any part of a number that a search could find has the scope and the ticket.
        var card = string.Create(CultureInfo.InvariantCulture, $"4111x{scope.Tenant?.Length ?? 0}x{ticket:D5}x111");
        Charges = Charges.Add(new(payer, s_merchants[random.Next(s_merchants.Length)], card, FraudCheck.Suspicious - random.Next(3)));
        return (Charges[^1], "accepted slip");
    }

    public override async Task CompareAsync(Inspection inspection)
    {
        foreach (var charges in Charges.GroupBy(charge => charge.Payer))
        {
            var expected = new Payer(CardOf(charges.Last()), charges.Sum(charge => charge.Amount));
            inspection.Expect("payer", charges.Key, expected, await inspection.StateAsync<Payer>(charges.Key));
        }
        foreach (var charges in Charges.GroupBy(charge => charge.Merchant))
        {
            var expected = new Merchant($"last paid with {CardOf(charges.Last())}");
            inspection.Expect("merchant", charges.Key, expected, await inspection.StateAsync<Merchant>(charges.Key));
        }

        string CardOf(ChargeCard charge) => inspection.Redacted.GetValueOrDefault(charge.Card, charge.Card);
    }
}
