namespace Daybook.Releases.Accounts;

[EventType("opened.v1")]
public sealed record Opened(string Currency);

[EventType("moved.v1")]
public sealed record Moved(decimal Amount, string Memo);

public sealed record Account(string Currency, decimal Balance, int Movements)
{
    public static Account Create(Opened e) => new(e.Currency, 0, 0);

    public Account Apply(Moved e) => this with { Balance = Balance + e.Amount, Movements = Movements + 1 };
}

public sealed record Open(string Account);

public sealed record Deposit(string Account, decimal Amount, string Memo = "");

public sealed record Transfer(string From, string To, decimal Amount, string Memo = "");

public static class AccountHandlers
{
    public static Decision Handle(Open command, Account? account) =>
        account is null ? Decision.Emit(new Opened("EUR")) : Decision.Reject("already-open");

    public static Decision Handle(Deposit command, Account account) =>
        command.Amount == 0 ? Decision.Nothing : Decision.Emit(new Moved(command.Amount, command.Memo));

    public static Decision Handle(Transfer command, Account from, Account to)
    {
        if (from.Balance < command.Amount)
            return Decision.Reject("insufficient-funds", $"It has {from.Balance}.");
        var (sent, received) = (new Moved(-command.Amount, command.Memo), new Moved(command.Amount, command.Memo));
#if PREVIEW
        return Decision.Emit(command.From, sent).And(command.To, received);
#else
        return Decision.On(command.From).Emit(sent).On(command.To).Emit(received);
#endif
    }
}
