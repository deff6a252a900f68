using Bank.ReadModels;

namespace Bank.Cluster;

/// <summary>What the read models of the silos show, as their client reads it. It must not wait while a silo is down.</summary>
/// <param name="totals">Null where there is no PostgreSQL.</param>
/// <param name="balances">Null then too.</param>
internal sealed class ReadModelLine(IReadModel<Total>? totals, IReadModel<Balance>? balances)
{
    public async Task<string> ReadAsync(CancellationToken cancellationToken)
    {
        if (totals is null || balances is null)
            return $"No read models: silos keep them in {Installed.Missing("PostgreSQL", "postgresql")}";
        try
        {
            var all = await totals.AllowStale().QueryAsync(cancellationToken: cancellationToken).Select(row => row.Value)
                .ToArrayAsync(cancellationToken);
            var off = (await TrialBalance.ReadAsync(balances.AllowStale(), cancellationToken))
                .Where(line => line.Difference != "0")
                .Select(line => $"{line.Difference} {line.Currency}").DefaultIfEmpty("0");
            return $"PostgreSQL shows {all.Sum(total => total.Accounts):N0} accounts and {all.Sum(total => total.Movements):N0} " +
                $"movements of money; the trial balance is {string.Join(", ", off)}";
        }
        catch (DaybookException e)
        {
            return $"PostgreSQL cannot be read: {e.Message}";
        }
    }
}
