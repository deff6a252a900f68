using System.Collections.Immutable;

namespace Daybook.Testing.Tests.Clusters;

// Wallets that many clients use at once. Each event names the view (see Views) that it rests on, so a state shows its whole history.
[EventType("sim.booked")]
public sealed record Booked(int By, long View, string? Memo = null);

[EventType("sim.donated")]
public sealed record Donated([Tag] string Charity, long View);

public sealed record Wallet(int Balance, ImmutableArray<long> Views)
{
    public const string Poison = "poison";

    public static Wallet Create(Booked e) => new Wallet(0, []).Apply(e);

    public Wallet Apply(Booked e) =>
        e.Memo == Poison ? throw new InvalidOperationException($"view {e.View}.") : new(Balance + e.By, Views.Add(e.View));
}

public sealed record Charity(long[] Views)
{
    public static Charity Create(Donated e) => new([e.View]);

    public Charity Apply(Donated e) => new([.. Views, e.View]);
}

/// <summary>What sets a payment apart from its neighbors in a batch. All after <see cref="Donates"/> make it fail.</summary>
public enum Twist
{
    None,

    /// <summary>A tag adds a stream that the command does not name.</summary>
    Donates,
    HandlerThrows,
    FoldThrows,
    TooLargeForPayer,
    TooLargeForPayee,
}

/// <summary>A payment that also pays a fee of 1.</summary>
public sealed record Spend(int Ticket, string From, string To, string Fees, int Amount, Twist Twist);

public sealed record TopUp(int Ticket, string Wallet, int Amount);

/// <summary>Only looks, and is rejected.</summary>
public sealed record Audit(int Ticket, IReadOnlyList<string> Wallets);

public static class WalletHandlers
{
    public const int MaxRecordBytes = 4096;
    public const string Charity = "aid";

    private static readonly string s_tooLarge = new('x', MaxRecordBytes);

    public static Decision<long> Handle(Spend c, Wallet? from, Wallet? to, Wallet? fees, CommandContext context)
    {
        if (Views.Current.KeptRejectionOf(c.Ticket) is { } kept)
            return Decision.Reject("insufficient", $"view {kept}.");
        var isCovered = from?.Balance > c.Amount;
        var view = Views.Current.Note(c.Ticket, context.Time, isCovered, [(c.From, from), (c.To, to), (c.Fees, fees)]);
        if (!isCovered)
            return Decision.Reject("insufficient", $"view {view}.");
        if (c.Twist == Twist.HandlerThrows)
            throw new InvalidOperationException($"view {view}.");
        var decision = Decision.On(c.From).Emit(new Booked(-c.Amount - 1, view, c.Twist == Twist.TooLargeForPayer ? s_tooLarge : null))
            .On(c.To).Emit(new Booked(c.Amount, view, c.Twist == Twist.TooLargeForPayee ? s_tooLarge : null))
            .On(c.Fees).Emit(new Booked(1, view, c.Twist == Twist.FoldThrows ? Wallet.Poison : null));
        return (c.Twist == Twist.Donates ? decision.On(c.Fees).Emit(new Donated(Charity, view)) : decision).Return(view);
    }

    public static Decision<long> Handle(TopUp c, Wallet? wallet, CommandContext context)
    {
        var view = Views.Current.Note(c.Ticket, context.Time, writes: true, [(c.Wallet, wallet)]);
        return Decision.Emit(new Booked(c.Amount, view)).Return(view);
    }

    public static Decision Handle(Audit c, IReadOnlyDictionary<string, Wallet?> wallets, CommandContext context) => Decision.Reject(
        "audited", $"view {Views.Current.Note(c.Ticket, context.Time, writes: false, [.. c.Wallets.Select(key => (key, wallets[key]))])}.");
}
