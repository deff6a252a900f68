using Bank.Audit;

namespace Bank.ReadModels;

/// <summary>The trial balance of one currency. Transfers and entries only move money, so the difference is zero.</summary>
/// <param name="Currency">The currency.</param>
/// <param name="Balances">The sum of all balances.</param>
/// <param name="Deposited">All deposits minus all withdrawals.</param>
/// <param name="Difference">The first minus the second.</param>
public sealed record TrialBalance(string Currency, string Balances, string Deposited, string Difference)
{
    /// <summary>Adds up the balances. One query sees one commit, and a commit of a projection has whole transactions.</summary>
    public static async Task<IReadOnlyList<TrialBalance>> ReadAsync(IReadModel<Balance> balances, CancellationToken cancellationToken)
    {
        var sums = new SortedDictionary<string, (WideSum Held, WideSum Deposited)>(StringComparer.Ordinal);
        await foreach (var (_, row) in balances.QueryAsync(cancellationToken: cancellationToken))
        {
            var (held, deposited) = sums.GetValueOrDefault(row.Currency.Code);
            sums[row.Currency.Code] = (held + row.Amount, new WideSum(deposited.Units + WideSum.Parse(row.Deposited).Units));
        }
        return [.. sums.Select(sum => new TrialBalance(
            sum.Key, $"{sum.Value.Held}", $"{sum.Value.Deposited}", $"{new WideSum(sum.Value.Held.Units - sum.Value.Deposited.Units)}"))];
    }
}
