using Bank.Accounts;
using Bank.Amounts;

namespace Bank.Input;

/// <summary>
/// A value that breaks a rule for new data. It does not count in a request that the book has recorded already, or in the name of an
/// existing account or of a currency that the account holds: those were accepted under earlier rules.
/// </summary>
/// <param name="Field">Where the value is in its request or row.</param>
/// <param name="Problem">What is wrong.</param>
/// <param name="Account">The account whose existence waives the rule; null for none.</param>
/// <param name="Currency">The currency that this account must also hold; null for none.</param>
public sealed record Violation(string Field, string Problem, AccountId? Account = null, Currency? Currency = null)
{
    /// <summary>None for a problem of null, else one.</summary>
    internal static IEnumerable<Violation> Of(string field, string? problem, AccountId? account = null, Currency? currency = null) =>
        problem is null ? [] : [new Violation(field, problem, account, currency)];

    /// <summary>Checks a well-formed account name.</summary>
    internal static IEnumerable<Violation> OfAccount(string field, AccountId account) =>
        Of(field, TextRules.OfNewAccount(account.Value), account);

    /// <summary>Checks a well-formed currency of an account.</summary>
    internal static IEnumerable<Violation> OfCurrency(string field, Currency currency, AccountId account) =>
        Of(field, TextRules.OfNewCurrency(currency.Code), account, currency);

    /// <summary>Whether it is about a name that the book has already.</summary>
    internal async ValueTask<bool> IsWaivedAsync(IDaybook book, CancellationToken cancellationToken) =>
        Account is { } id
        && (await book.ReadAsync<Account>(id, cancellationToken: cancellationToken)).State is { } account
        && (Currency is not { } currency || account.Balances.ContainsKey(currency));
}
