using Bank.Accounts;
using Bank.Amounts;
using Bank.Audit;
using Bank.Import;
using Bank.ReadModels;
using Bank.Tests.Running;
using Daybook;

namespace Bank.Tests.Import;

public sealed class OrderTests
{
    [Fact]
    public async Task A_resumed_import_keeps_the_order_of_the_file_and_no_version_has_a_balance_that_never_existed()
    {
        var file = await JournalFile.ReadAsync(ShippedJournal.File);
        await using var book = await OpenAsync();
        await ImportAsync(book, file with { Entries = [.. file.Entries.Take(100)] });

        Assert.Equal(new ImportProgress(file.Entries.Count, file.Entries.Count - 100, 100), (await ImportAsync(book, file)).Counts);
        await AssertOrderAsync(book, file);
        Assert.Equal(-446.09m, await LowestBalanceAsync(book, new AccountId("Assets:US:BofA:Checking"), new Currency("USD")));
    }

    [Fact]
    public async Task Entries_with_too_many_accounts_for_one_command_are_posted_in_order()
    {
        var file = await Journal.BeancountAsync([.. Wide("x"), "y Equity 1 U", "y A -1 U", .. Wide("z")]);
        await using var book = await OpenAsync();

        Assert.Equal(new ImportProgress(3, 3, 0), (await ImportAsync(book, file)).Counts);
        await AssertOrderAsync(book, file);

        static IEnumerable<string> Wide(string id) =>
            Enumerable.Range(0, 500).Select(i => $"{id} {id}{i} 1 U").Append($"{id} Equity -500 U");
    }

    [Fact]
    public async Task Two_imports_of_one_file_at_once_post_each_entry_once_and_in_order()
    {
        var file = await JournalFile.ReadAsync(ShippedJournal.File);
        file = file with { Entries = [.. file.Entries.Take(200)] };
        await using var book = await OpenAsync();

        await Task.WhenAll(ImportAsync(book, file), ImportAsync(book, file));

        await AssertOrderAsync(book, file);
    }

    [Fact]
    public async Task A_rejected_entry_is_named_and_exactly_the_entries_before_it_are_posted()
    {
        var file = await Journal.BeancountAsync("x B 1 U", "x C -1 U", "y Full 1 U", "y C -1 U", "z D 1 U", "z E -1 U");
        await using var book = await OpenAsync();
        var (full, unit) = (new AccountId("Full"), new Currency("U"));
        await book.SendAsync(new Open(full, [unit]), new CommandId(Guid.CreateVersion7()));
        await book.SendAsync(new Deposit(full, unit, decimal.MaxValue), new CommandId(Guid.CreateVersion7()));

        var error = await Assert.ThrowsAsync<ImportException>(() => ImportAsync(book, file));
        Assert.Equal("f.csv, row 4: The new balance of account 'Full' would not fit in an exact decimal.", error.Message);
        Assert.NotNull((await book.ReadAsync<Account>("B")).State);
        Assert.Null((await book.ReadAsync<Account>("D")).State);
    }

    private static async Task<Book> OpenAsync() => await new DaybookBuilder().UseMemory().AddBankHandlers().OpenAsync();

    private static Task<ImportResult> ImportAsync(Book book, JournalFile file) =>
        new Importer(book, new Delivery(book, TimeProvider.System)).ImportAsync([file]);

    private static async Task AssertOrderAsync(Book book, JournalFile file)
    {
        var bodies = new EventBodies();
        var rows = file.Entries.SelectMany(entry => entry.Post.Accounts.Select(account => (Account: account, entry.Post.Entry)));
        foreach (var entries in rows.GroupBy(row => row.Account, row => row.Entry))
        {
            var events = await book.Streams.ReadAsync(entries.Key.Stream).ToListAsync();
            Assert.Equal(entries, events.Select(bodies.Read).OfType<Posted>().Select(posted => posted.Entry));
        }
    }

    /// <summary>Finds the version with the lowest balance, and reads the state at it as the dashboard's time slider does.</summary>
    private static async Task<decimal> LowestBalanceAsync(Book book, AccountId account, Currency currency)
    {
        var (bodies, balance) = (new EventBodies(), 0m);
        var history = new List<(StreamVersion Version, decimal Balance)>();
        await foreach (var recorded in book.Streams.ReadAsync(account.Stream))
        {
            balance += Movements.Of(bodies.Read(recorded)).Where(money => money.Currency == currency).Sum(money => money.Amount);
            history.Add((recorded.Version, balance));
        }
        return (await book.ReadAsync<Account>(account, history.MinBy(at => at.Balance).Version)).State!.Balances[currency];
    }
}
