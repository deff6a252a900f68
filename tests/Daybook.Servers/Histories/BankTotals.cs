namespace Daybook.Servers.Histories;

/// <summary>Checks that transfers conserve money: every read of all accounts must sum to the same total.</summary>
public static class BankTotals
{
    /// <summary>
    /// Returns the successful reads in a test history whose account balances do not add up to the expected total, in the order they
    /// started.
    /// </summary>
    /// <param name="history">The recorded operations.</param>
    /// <param name="total">The sum of all balances, the same at any time.</param>
    /// <param name="balances">The balances that an operation read in one transaction, or null if it was not such a read.</param>
    public static IReadOnlyList<Operation<TCall, TReturn>> WrongReads<TCall, TReturn>(
        History<TCall, TReturn> history, decimal total, Func<Operation<TCall, TReturn>, IEnumerable<decimal>?> balances)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(balances);
        return [.. history.Operations.Where(o => o.Completion == Completion.Ok && balances(o) is { } read && read.Sum() != total)];
    }
}
