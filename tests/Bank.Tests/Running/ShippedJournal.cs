namespace Bank.Tests.Running;

/// <summary>The journal that the Bank imports at its first start.</summary>
internal static class ShippedJournal
{
    private static readonly Lazy<Task<SortedDictionary<string, decimal>>> s_balances = new(ImportAsync);

    public static string File { get; } = Path.Combine(AppContext.BaseDirectory, "journals", "household-2018-2024.csv");

    /// <summary>The balances after an import without faults, which runs once for all tests.</summary>
    public static Task<SortedDictionary<string, decimal>> BalancesAsync() => s_balances.Value;

    private static async Task<SortedDictionary<string, decimal>> ImportAsync()
    {
        using var calm = new TemporaryFolder();
        await calm.BankAsync("import", File, "--exit");
        var balances = await ReferenceBalances.OfBankAsync((await calm.BankAsync("balances", "--csv")).Output);
        Assert.InRange(balances.Count, 50, int.MaxValue);
        return balances;
    }
}
