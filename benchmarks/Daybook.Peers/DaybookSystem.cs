using Daybook.Benchmarks;
using Daybook.Benchmarks.Scenarios;
using Daybook.Benchmarks.Silos;

namespace Daybook.Peers;

/// <summary>A book with the operations of its own benchmarks, embedded or on silos.</summary>
internal static class DaybookSystem
{
    public static SystemUnderTest Append { get; } = System(accounts: _ => 0, (book, _) => AppendScenario.Operation(book));

    public static SystemUnderTest Command { get; } = System(arguments => arguments.Accounts,
        (book, arguments) => CommandScenario.Operation(book, arguments.Accounts));

    public static SystemUnderTest Transfer { get; } = System(arguments => arguments.Accounts, TransferScenario.Operation);

    /// <summary>Transfers over three silos. An answered one is on the disks of two of three bookies.</summary>
    public static SystemUnderTest SiloTransfer { get; } = new("daybook-silos", "disk", async (arguments, _) =>
    {
        var silos = await SiloBench.StartAsync(arguments);
        await BenchmarkBook.OpenAccountsAsync(silos.Book, arguments.Accounts, arguments.Groups);
        return new RunningSystem(TransferScenario.Operation(silos.Book, arguments), silos);
    });

    private static SystemUnderTest System(Func<BenchmarkArguments, int> accounts,
        Func<Book, BenchmarkArguments, Func<int, ValueTask>> operation) =>
        new("daybook", "disk", async (arguments, folder) =>
        {
            var book = await BenchmarkBook.OpenAsync(folder, arguments);
            await BenchmarkBook.OpenAccountsAsync(book, accounts(arguments), arguments.Groups);
            return new RunningSystem(operation(book, arguments), book);
        });
}
