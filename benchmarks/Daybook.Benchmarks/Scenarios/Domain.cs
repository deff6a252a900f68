using System.Text.Json.Serialization;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scale;

namespace Daybook.Benchmarks.Scenarios;

[EventType("bench.opened.v1")]
public sealed record Opened(long Balance);

[EventType("bench.changed.v1")]
public sealed record Changed(long Amount);

[Aggregate("account")]
public sealed record Account(long Balance)
{
    public static Account Create(Opened e) => new(e.Balance);

    public Account Apply(Changed e) => new(Balance + e.Amount);
}

public sealed record OpenAccount(string Account, long Balance);

public sealed record Deposit(string Account, long Amount);

public sealed record Transfer(string From, string To, long Amount);

/// <summary>A transfer whose sender also pays a fee to a third account.</summary>
public sealed record Payment(string From, string To, string Collector, long Amount, long Fee);

/// <summary>Deposits later.</summary>
public sealed record DepositAt(string Account, long Amount, DateTimeOffset At, string Timer);

public static class AccountHandlers
{
    public static Decision Handle(DepositAt c, Account account) =>
        Decision.Nothing.Schedule(new Deposit(c.Account, c.Amount), c.At, c.Timer);

    public static Decision Handle(OpenAccount c, Account? account) =>
        account is null ? Decision.Emit(new Opened(c.Balance)) : Decision.Reject("already-open");

    public static Decision Handle(Deposit c, Account account) =>
        account.Balance + c.Amount < 0 ? Decision.Reject("insufficient-funds") : Decision.Emit(new Changed(c.Amount));

    public static Decision Handle(Transfer c, Account from, Account to) =>
        from.Balance < c.Amount || to is null
            ? Decision.Reject("insufficient-funds")
            : Decision.On(c.From).Emit(new Changed(-c.Amount)).On(c.To).Emit(new Changed(c.Amount));

    public static Decision Handle(Payment c, Account from, Account to, Account collector) =>
        from.Balance < c.Amount + c.Fee || to is null || collector is null
            ? Decision.Reject("insufficient-funds")
            : Decision.On(c.From).Emit(new Changed(-c.Amount - c.Fee)).On(c.To).Emit(new Changed(c.Amount))
                .On(c.Collector).Emit(new Changed(c.Fee));
}

[JsonSerializable(typeof(Opened))]
[JsonSerializable(typeof(Changed))]
[JsonSerializable(typeof(Account))]
[JsonSerializable(typeof(Paid))]
[JsonSerializable(typeof(SettledPayment))]
[JsonSerializable(typeof(BareLine))]
internal sealed partial class BenchmarkJson : JsonSerializerContext;
