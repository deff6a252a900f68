using Daybook.Projections;

namespace Daybook.Compatibility.Tests;

[EventType("opened.v1")] public sealed record Opened(string Currency);
[EventType("moved.v1")] public sealed record Moved(decimal Amount);
public sealed record Open(string Account, string Currency);
public sealed record Transfer(string From, string To, decimal Amount);

public sealed record Account(string Currency, decimal Balance)
{
    public static Account Create(Opened e) => new(e.Currency, 0);
    public Account Apply(Moved e) => this with { Balance = Balance + e.Amount };
}

public static class AccountHandlers
{
    public static Decision Handle(Open c, Account? account) =>
        account is null ? Decision.Emit(new Opened(c.Currency)) : Decision.Reject("already-open");

    public static Decision Handle(Transfer c, Account from, Account to) => from.Balance < c.Amount
        ? Decision.Reject("insufficient-funds")
        : Decision.On(c.From).Emit(new Moved(-c.Amount)).On(c.To).Emit(new Moved(c.Amount));
}

public sealed record Deposit(string Into, decimal Amount);

public static class DepositHandlers
{
    public static Decision Handle(Deposit c, [KeyedBy(nameof(Deposit.Into))] Account account) =>
        Decision.Emit(new Moved(c.Amount));
}

public sealed record Turnover(decimal Sum);

[Projection("turnover")]
public sealed class Turnovers : IDocumentProjection<Turnover>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Moved ? ["all"] : [];

    public Turnover Apply(string key, Turnover? document, ProjectedEvent projected) =>
        new((document?.Sum ?? 0) + ((Moved)projected.Body).Amount);
}

internal static class Accounts
{
    public static DaybookBuilder InMemory() => new DaybookBuilder().UseMemory().AddHandlersFrom<Transfer>();

    public static async Task<Outcome.Accepted> AcceptsAsync(this IDaybook book, object command) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, new CommandId(Guid.NewGuid())));

    /// <summary>Opens an account and pays into it.</summary>
    public static async Task<Outcome.Accepted> FundAsync(this IDaybook book, string account, decimal amount)
    {
        await book.AcceptsAsync(new Open(account, "EUR"));
        return await book.AcceptsAsync(new Deposit(account, amount));
    }

    public static async Task<decimal> BalanceAsync(this IDaybook book, string account) =>
        (await book.ReadAsync<Account>(account)).State!.Balance;
}
