using Bank.Accounts;
using Bank.Amounts;
using Bank.Input;
using Bank.ReadModels;

namespace Bank.Http;

/// <summary>The endpoints that read accounts: a single one from the book, with its version; all from the read model, in pages.</summary>
internal static class AccountEndpoints
{
    public static void MapAccounts(this IEndpointRouteBuilder app)
    {
        app.MapRead("/accounts", AccountsAsync);
        app.MapRead("/accounts/{**account}", AccountAsync);
    }

    private static async Task<AccountsPage> AccountsAsync(
        IReadModel<Balance> balances, CancellationToken cancellationToken, string? limit = null, string? after = null)
    {
        var count = QueryCheck.Limit(limit);
        var from = after is null ? null : Balances.AfterAllOf(IdOf(after, "after"));
        var page = new List<AccountBalances>();
        await foreach (var (_, row) in balances.QueryAsync(from, cancellationToken: cancellationToken))
        {
            if (page.Count > 0 && page[^1].Account == row.Account)
                page[^1].Balances.Add(new Money(row.Amount, row.Currency));
            else if (page.Count < count)
                page.Add(new AccountBalances(row.Account, [new Money(row.Amount, row.Currency)]));
            else
                return new AccountsPage(page, page[^1].Account);
        }
        return new AccountsPage(page, null);
    }

    private static async Task<IResult> AccountAsync(HttpRequest request, string? at, IDaybook book, CancellationToken cancellationToken)
    {
        var account = IdOf(RouteKey.Of(request, "account"), "account");
        var read = await book.ReadAsync<Account>(account, QueryCheck.Version(at), cancellationToken);
        return new AggregateResult<Account>(read, state =>
            new AccountView(state.Id, read.Version.Value, [.. state.Balances.OrderBy(x => x.Key).Select(x => new Money(x.Value, x.Key))]));
    }

    /// <exception cref="HttpProblemException">The text is not a valid account name.</exception>
    public static AccountId IdOf(string account, string field) => TextRules.OfAccount(account) is { } problem
        ? throw new HttpProblemException(StatusCodes.Status400BadRequest, "Bad account name", $"{problem}.", field)
        : new AccountId(account);
}
