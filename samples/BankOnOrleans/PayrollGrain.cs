using Bank.Accounts;
using Bank.Amounts;

namespace BankOnOrleans;

/// <summary>Pays the salaries of an employer. The key is the name of its account.</summary>
public interface IPayrollGrain : IGrainWithStringKey
{
    /// <summary>Pays each salary of a month once, however often this is called.</summary>
    /// <param name="month">Such as <c>2026-12</c>.</param>
    /// <param name="currency">The currency of all salaries.</param>
    /// <param name="salaries">Amounts by account.</param>
    /// <returns>The accounts that were not paid, with the reason.</returns>
    Task<Dictionary<string, string>> PayAsync(string month, string currency, Dictionary<string, decimal> salaries);
}

/// <summary>An ordinary grain: each transfer is a transaction over two accounts, wherever they are.</summary>
public sealed class PayrollGrain(IDaybook book) : Grain, IPayrollGrain
{
    /// <inheritdoc/>
    public async Task<Dictionary<string, string>> PayAsync(string month, string currency, Dictionary<string, decimal> salaries)
    {
        var employer = this.GetPrimaryKeyString();
        var unpaid = new Dictionary<string, string>();
        foreach (var (account, salary) in salaries)
        {
            var transfer = new Transfer(new AccountId(employer), new AccountId(account), new Currency(currency), salary);
            if (await book.SendAsync(transfer, CommandId.From($"salaries of {employer} in {month}", account)) is not Outcome.Accepted
                and var outcome)
                unpaid.Add(account, $"{outcome}");
        }
        return unpaid;
    }
}
