namespace Bookings;

[EventType("wallet.opened.v1")] public sealed record WalletOpened(decimal Credit);
[EventType("wallet.charged.v1")] public sealed record Charged(string Booking, decimal Amount);

public sealed record OpenWallet(string Customer, decimal Credit);

/// <summary>A customer's credit. Its key is the customer's id.</summary>
public sealed record Wallet(decimal Balance)
{
    public static Wallet Create(WalletOpened e) => new(e.Credit);

    public Wallet Apply(Charged e) => new(Balance - e.Amount);
}

public static class WalletHandlers
{
    public static Decision Handle(OpenWallet c, [KeyedBy("Customer")] Wallet? wallet) =>
        wallet is null ? Decision.Emit(new WalletOpened(c.Credit)) : Decision.Reject("already-open");
}
