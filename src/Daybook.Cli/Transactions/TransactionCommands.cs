using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;
using Daybook.Scheduling;

namespace Daybook.Cli.Transactions;

/// <summary><c>daybook transactions</c>: those that a partition has prepared and does not know the end of.</summary>
internal sealed class TransactionCommands
{
    /// <summary>Owners need a few milliseconds for an answer.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private readonly ViewedPlace _place;
    private readonly Report<PreparedReport> _report = new(
        ("transaction", each => each.Transaction), ("prepared in", each => each.Partition), ("coordinator", each => each.Coordinator),
        ("decision", each => each.IsCommitted switch { true => "commit", false => "none", null => null }),
        ("streams", each => string.Join(", ", each.Streams)));

    private TransactionCommands(Func<string, string?> variable) => _place = new ViewedPlace(variable);

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) =>
        new("transactions", "Inspect and resolve in-doubt transactions, which are prepared but not yet committed or aborted.")
        {
            new TransactionCommands(variable).List(), new TransactionCommands(variable).Show(),
            new TransactionCommands(variable).Resolve(),
        };

    private Command List()
    {
        var tenant = new TenantOption("Only this tenant.");
        var list = new Command("list", "List in-doubt transactions. Exits with 1 if there are any.");
        tenant.AddTo(list);
        return Command(list, async (book, words, token) =>
        {
            var (isOfTenant, all) = (tenant.Filter(words), await FindAsync(book, null, token).ConfigureAwait(false));
            return tenant.Name(words) is null ? all
                : all with { Transactions = [.. all.Transactions.Where(each => each.Streams.Any(isOfTenant))] };
        });
    }

    private Command Show()
    {
        var id = new Argument<string>("transaction") { Description = "The transaction id." };
        return Command(new Command("show", "Show a transaction in each partition that prepared it. Exits with 1 if it is in doubt.") { id },
            (book, words, token) => FindAsync(book, words.GetRequiredValue(id), token));
    }

    private Command Resolve()
    {
        var id = new Argument<string?>("transaction") { Description = "The transaction id. Default: all.",
            Arity = ArgumentArity.ZeroOrOne };
        return Command(
            new Command("resolve", "Ask the coordinators for their decisions now. Exits with 1 if any transactions remain.")
            {
                id,
            },
            (book, words, token) => ResolveAsync(book, words.GetValue(id), token));
    }

    private Command Command(Command command, Func<BookOperations, ParseResult, CancellationToken, Task<TransactionsReport>> run)
    {
        _report.AddTo(command);
        return command.Runs(_place, async (book, words, token) =>
        {
            var found = await run(book, words, token).ConfigureAwait(false);
            await _report.WriteAsync(words, found.Transactions, "No in-doubt transactions found.").ConfigureAwait(false);
            foreach (var partition in found.Silent)
                await words.InvocationConfiguration.Error.WriteLineAsync(
                    $"daybook: Partition {partition} has no owner, so its transactions are unknown.").ConfigureAwait(false);
            return found.Transactions.Count + found.Silent.Count == 0 ? 0 : 1;
        });
    }

    private static async Task<TransactionsReport> ResolveAsync(BookOperations book, string? id, CancellationToken cancellationToken)
    {
        var left = await FindAsync(book, id, cancellationToken).ConfigureAwait(false);
        await book.SettleAsync(left.Transactions.Select(each => each.Partition).Distinct(), cancellationToken).ConfigureAwait(false);
        for (var waited = TimeSpan.Zero; left.Transactions.Count > 0 && waited < s_timeout; waited += s_pause)
        {
            await Scheduler.ThreadPool.DelayAsync(s_pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            left = await FindAsync(book, id, cancellationToken).ConfigureAwait(false);
        }
        return left;
    }

    /// <param name="book">The book.</param>
    /// <param name="id">One transaction; null for all.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    private static async Task<TransactionsReport> FindAsync(BookOperations book, string? id, CancellationToken cancellationToken)
    {
        if (id is not null && !IsId(id))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{id}' is not a transaction id. Give one such as 2.7.41, as 'daybook transactions list' shows it.");
        var all = await book.QueryAsync<TransactionsReport>(cancellationToken).ConfigureAwait(false);
        return all with { Transactions = [.. all.Transactions.Where(each => id is null || each.Transaction == id)] };
    }

    private static bool IsId(string text) =>
        text.Split('.') is { Length: 3 } numbers && numbers.All(number => number.Length > 0 && number.All(char.IsAsciiDigit));
}
