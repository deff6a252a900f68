using System.Text.Json.Serialization;

namespace Daybook.Cli.Tests.Importing;

/// <summary>Marten writes it as a number or as a text; with this converter a book reads both.</summary>
[JsonConverter(typeof(JsonStringEnumConverter))]
public enum Reason
{
    Gift,
    Sale,
}

/// <summary>Events that both Marten and a book know. Only the book knows their names there.</summary>
[EventType("wallet.opened.v1")]
public sealed record WalletOpened(string Owner, DateTimeOffset At);

[EventType("wallet.changed.v1")]
public sealed record WalletChanged(decimal Amount, Reason Reason, string? Note = null);

/// <summary>jsonb sorts short keys first, so <c>Iban</c> comes before the discriminator.</summary>
[JsonDerivedType(typeof(BankPayment), "bank")]
public abstract record Payment;

public sealed record BankPayment(string Iban) : Payment;

[EventType("wallet.funded.v1")]
public sealed record WalletFunded(Payment By);

/// <summary>A wallet as Marten folds it.</summary>
public sealed class MartenWallet
{
    public Guid Id { get; set; }

    public string Owner { get; set; } = "";

    public decimal Balance { get; set; }

    public string Notes { get; set; } = "";

    public void Apply(WalletOpened e) => Owner = $"{e.Owner} {e.At:O}";

    public void Apply(WalletChanged e) => (Balance, Notes) = (Balance + e.Amount, $"{Notes}{e.Reason}{e.Note}");
}

/// <summary>One class for both, with nothing of either library in it.</summary>
public sealed class SharedWallet
{
    public SharedWallet(WalletOpened e) => Owner = e.Owner;

    public Guid Id { get; set; }

    public string Owner { get; private set; }

    public List<decimal> Amounts { get; private set; } = [];

    public void Apply(WalletChanged e) => Amounts.Add(e.Amount);
}

/// <summary>A wallet as a book folds it.</summary>
[Aggregate("wallet")]
public sealed record Wallet(string Owner, decimal Balance, string Notes)
{
    public static Wallet Create(WalletOpened e) => new($"{e.Owner} {e.At:O}", 0, "");

    public Wallet Apply(WalletChanged e) => this with { Balance = Balance + e.Amount, Notes = $"{Notes}{e.Reason}{e.Note}" };

    public Wallet Apply(WalletFunded e) => this with { Notes = $"{Notes}{((BankPayment)e.By).Iban}" };
}

public sealed record Pay(Guid Wallet, decimal Amount);

public static class WalletHandlers
{
    public static Decision Handle(Pay c, Wallet? wallet) =>
        wallet is null ? Decision.Reject("no-wallet") : Decision.Emit(new WalletChanged(c.Amount, Reason.Sale));
}
