using Bank.Amounts;
using Bank.Input;

namespace Bank.Accounts;

/// <summary>The rules that several commands share. Each returns the refusal, or null when the rule is kept.</summary>
internal static class Rules
{
    public static Decision? AmountIsPositive(decimal amount) => amount > 0
        ? null
        : Decision.Reject("invalid-amount", $"The amount must be greater than zero; it was {ExactDecimal.Text(amount)}.");

    /// <summary>For commands that did not come through the Bank's API or import, which report the same with the field at fault.</summary>
    public static Decision? IsValidNewName(AccountId account) =>
        InvalidName(TextRules.OfAccount(account.Value) ?? TextRules.OfNewAccount(account.Value));

    /// <inheritdoc cref="IsValidNewName"/>
    public static Decision? AreValidNewCurrencies(IEnumerable<Currency> currencies) => InvalidName(currencies
        .Select(currency => TextRules.OfCurrency(currency.Code) ?? TextRules.OfNewCurrency(currency.Code))
        .FirstOrDefault(problem => problem is not null));

    public static Decision? Holds(Account account, Currency currency) => account.Balances.ContainsKey(currency)
        ? null
        : Decision.Reject("unknown-currency",
            $"Account '{account.Id}' does not hold the currency '{currency}', only {string.Join(", ", account.Balances.Keys.Order())}.");

    public static Decision? Covers(Account account, Money money)
    {
        var balance = new Money(account.Balances[money.Currency], money.Currency);
        return balance.Amount >= money.Amount
            ? null
            : Decision.Reject("insufficient-funds",
                $"Account '{account.Id}' holds {MinorUnits.Scaled(balance)}, less than {MinorUnits.Scaled(money)}.");
    }

    public static Decision? HasRoomFor(Account account, params IEnumerable<Money> amounts) => account.HasRoomFor(amounts)
        ? null
        : Decision.Reject("amount-overflow", $"The new balance of account '{account.Id}' would not fit in an exact decimal.");

    private static Rejection? InvalidName(string? problem) => problem is null ? null : Decision.Reject("invalid-name", $"{problem}.");
}
