using System.Collections.Immutable;
using Daybook.Messaging;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

[EventType("life.moved")]
public sealed record Moved(int Ticket, int Amount, bool IsDeposit = false);

public sealed record Account(int Balance)
{
    public static Account Create(Moved e) => new(e.Amount);

    public Account Apply(Moved e) => new(Balance + e.Amount);
}

public sealed record Deposit(string Account, int Amount, int Ticket);

public sealed record Transfer(string From, string To, int Amount, int Ticket);

/// <summary>A transfer on credit that also pays a fee of 1.</summary>
public sealed record Purchase(string From, string To, string Fees, int Amount, int Ticket);

public static class AccountHandlers
{
    public const int Credit = 1_000_000;

    public static Decision<int> Handle(Deposit c, Account? account) =>
        Decision.Emit(new Moved(c.Ticket, c.Amount, IsDeposit: true)).Return((account?.Balance ?? 0) + c.Amount);

    public static Decision Handle(Transfer c, Account? from, Account? to) => (from?.Balance ?? 0) < c.Amount
        ? Decision.Reject("insufficient-funds")
        : Decision.On(c.From).Emit(new Moved(c.Ticket, -c.Amount)).On(c.To).Emit(new Moved(c.Ticket, c.Amount));

    public static Decision Handle(Purchase c, Account? from, Account? to, Account? fees) => (from?.Balance ?? 0) + Credit < c.Amount
        ? Decision.Reject("insufficient-funds")
        : Decision.On(c.From).Emit(new Moved(c.Ticket, -c.Amount - 1))
            .On(c.To).Emit(new Moved(c.Ticket, c.Amount)).On(c.Fees).Emit(new Moved(c.Ticket, 1));
}

public sealed record Balance(int Amount);

public abstract class Balances : IDocumentProjection<Balance>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Moved ? [projected.Recorded.Stream.Value] : [];

    public Balance? Apply(string key, Balance? document, ProjectedEvent projected) =>
        new((document?.Amount ?? 0) + ((Moved)projected.Body).Amount);
}

[Projection("balances", Version = 1)]
public sealed class FirstBalances : Balances;

[Projection("balances", Version = 2, Categories = ["account"])]
public sealed class SecondBalances : Balances;

/// <summary>Transactions, results, an outlet, a subscription, and a read model that release 3 rebuilds.</summary>
internal sealed class Accounts : Feature
{
    public const string Fees = "fees";

    /// <summary>A key prefix that has accounts, a shelf and an alarm.</summary>
    public const string Group = "hill";

    private static readonly string[] s_names = [$"{Group}:ann", $"{Group}:bob", "dale:cy", "dale"], s_buyers = ["eve", "flo", "gus"];

    private ImmutableDictionary<string, int> _balances = s_names.ToImmutableDictionary(name => name, _ => 0);
    private ImmutableList<string> _movements = [];

    /// <summary>The accounts that purchases use, and nothing else does.</summary>
    public static IEnumerable<string> OfPurchases => s_buyers.Append(Fees);

    /// <summary>Identifies a movement for the consumers of the outlet and the subscription.</summary>
    public static string NameOf(RecordedEvent recorded, Moved moved) => $"{recorded.Stream}#{moved.Ticket}";

    public override void AddHandlers(DaybookBuilder book, int release) => book.AddHandlers(typeof(AccountHandlers));

    public override void AddConsumers(DaybookBuilder book, int release, Outside outside)
    {
        _ = release < 3 ? book.AddProjection<FirstBalances, Balance>() : book.AddProjection<SecondBalances, Balance>();
        book.AddProjection<Trial, TrialBalance>();
        book.AddProjection<CommandDigests, CommandDigest>().AddProjection<RecordDigests, RecordDigest>();
        book.AddOutlet("movements", outside.Topic, e => e.Body is Moved moved ? new Message(NameOf(e.Recorded, moved), default) : null);
    }

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket)
    {
        var (from, to, amount) = (s_names[random.Next(s_names.Length)], s_names[random.Next(s_names.Length)], random.Next(1, 50));
        if (from == to || _balances[from] == 0)
        {
            Move(from, amount, ticket);
            return (new Deposit(from, amount, ticket), $"accepted {_balances[from]}");
        }
        var transfer = new Transfer(from, to, amount, ticket);
        if (_balances[from] < amount)
            return (transfer, "insufficient-funds");
        Move(from, -amount, ticket);
        Move(to, amount, ticket);
        return (transfer, "accepted");
    }

    /// <summary>Like <see cref="Next"/>, but the outcome does not depend on the order, so that many can be sent at once.</summary>
    public (object Command, string Outcome) NextPurchase(Random random, int ticket)
    {
        var buyer = random.Next(s_buyers.Length);
        var (from, to) = (s_buyers[buyer], s_buyers[(buyer + random.Next(1, s_buyers.Length)) % s_buyers.Length]);
        if (random.Next(6) == 0)
            return (new Purchase(from, to, Fees, 2 * AccountHandlers.Credit, ticket), "insufficient-funds");
        var amount = random.Next(1, 50);
        Move(from, -amount - 1, ticket);
        Move(to, amount, ticket);
        Move(Fees, 1, ticket);
        return (new Purchase(from, to, Fees, amount, ticket), "accepted");
    }

    public override async Task CompareAsync(Inspection inspection)
    {
        foreach (var name in _balances.Keys.Order(StringComparer.Ordinal))
        {
            inspection.Expect("account", name, _balances[name], (await inspection.StateAsync<Account>(name))?.Balance ?? 0);
            inspection.ExpectDocument<Balance>("balances", $"account/{name}", _balances[name], document => document?.Amount ?? 0);
        }
        Trial.Compare(inspection, _movements.Count);
        var outside = inspection.Outside;
        inspection.Expect("outlet", "duplicates", "", string.Join(' ', outside.Topic.Duplicates));
        if (!inspection.IsHeldUp(Topic.Outlet))
            inspection.Expect("outlet", "missing", "", Missing(outside.Effects.Published));
        inspection.Expect("subscription", "missing", "", Missing(outside.Effects.Received));
    }

    private string Missing(ImmutableHashSet<string> delivered) => string.Join(' ', _movements.Where(name => !delivered.Contains(name)));

    private void Move(string account, int amount, int ticket)
    {
        _balances = _balances.SetItem(account, _balances.GetValueOrDefault(account) + amount);
        _movements = _movements.Add($"account/{account}#{ticket}");
    }
}
