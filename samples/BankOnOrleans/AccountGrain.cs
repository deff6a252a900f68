using Bank.Accounts;
using Bank.Amounts;

namespace BankOnOrleans;

/// <summary>An account of the bank. The key is its name.</summary>
public interface IAccountGrain : IGrainWithStringKey
{
    /// <summary>The balance in one currency; null when the account does not hold it.</summary>
    Task<decimal?> BalanceAsync(string currency);

    /// <summary>Adds interest on the balance.</summary>
    /// <returns>The new balance.</returns>
    Task<decimal> AddInterestAsync(string currency, decimal percent);
}

/// <summary>Its state is the aggregate that the Bank's handlers decide on.</summary>
public sealed class AccountGrain : LedgerGrain<Account>, IAccountGrain
{
    /// <inheritdoc/>
    public Task<decimal?> BalanceAsync(string currency) =>
        Task.FromResult(State is { } account && account.Balances.TryGetValue(new Currency(currency), out var balance) ? balance
            : (decimal?)null);

    /// <inheritdoc/>
    public async Task<decimal> AddInterestAsync(string currency, decimal percent)
    {
        var balance = await BalanceAsync(currency)
            ?? throw new ArgumentException($"Account '{this.GetPrimaryKeyString()}' does not hold {currency}.", nameof(currency));
        // A transfer that comes in between makes this fail, and nothing is written: interest is never paid on a balance that is gone.
        await RaiseAsync(new Deposited(new Currency(currency), decimal.Round(balance * percent / 100, 2)));
        return State!.Balances[new Currency(currency)];
    }
}
