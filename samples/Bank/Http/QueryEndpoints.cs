using Bank.Entries;
using Bank.Import;
using Bank.ReadModels;

namespace Bank.Http;

/// <summary>The endpoints that read entries and commands from the book, and lists from the read models.</summary>
internal static class QueryEndpoints
{
    public static void MapQueries(this IEndpointRouteBuilder app)
    {
        app.MapRead("/entries/{id:guid}", EntryAsync);
        app.MapRead("/commands/{id:guid}", OutcomeAsync);
        app.MapRead("/balances", (IReadModel<Balance> balances, CancellationToken cancellationToken) =>
            balances.QueryAsync(cancellationToken: cancellationToken)
                .Select(row => new BalanceView(row.Value.Account, row.Value.Currency, row.Value.Amount)));
        app.MapRead("/trial-balance", TrialBalance.ReadAsync);
        app.MapRead("/entries", EntriesAsync);
        app.MapRead("/stats", StatsAsync);
        app.MapGroup("").MapWatch("/live", (IReadModel<Total> totals, HttpContext _, CancellationToken token) => SumAsync(totals, token))
            .AllowAnonymous();
    }

    private static ValueTask<Total> SumAsync(IReadModel<Total> totals, CancellationToken cancellationToken) =>
        totals.QueryAsync(cancellationToken: cancellationToken).AggregateAsync(
            new Total(0, 0), (sum, row) => new(sum.Accounts + row.Value.Accounts, sum.Movements + row.Value.Movements), cancellationToken);

    private static async Task<IResult> EntryAsync(Guid id, IDaybook book, CancellationToken cancellationToken) =>
        new AggregateResult<Entry>(await book.ReadAsync<Entry>(id, cancellationToken: cancellationToken));

    private static async Task<IResult> OutcomeAsync(Guid id, IDaybook book, CancellationToken cancellationToken) =>
        new OutcomeResult(await book.OutcomeOfAsync(new CommandId(id), cancellationToken: cancellationToken)
            ?? await OutcomeOfEntryAsync(new JournalEntryId(id), book, cancellationToken)
            ?? throw HttpProblemException.NotFound($"No command '{id}' has taken place. Sending it (again) is safe."));

    /// <summary>Clients use an entry's id as its command id, even if the import posted it in one command with others.</summary>
    private static async Task<Outcome?> OutcomeOfEntryAsync(JournalEntryId entry, IDaybook book, CancellationToken cancellationToken) =>
        await book.Streams.ReadAsync(entry.Stream, cancellationToken: cancellationToken)
            .Select(recorded => new Outcome.Accepted(new CommandId(entry.Value), recorded.Position, recorded.Version))
            .FirstOrDefaultAsync(cancellationToken);

    private static async Task<EntriesPage> EntriesAsync(
        IReadModel<RecentEntry> entries, CancellationToken cancellationToken, string? limit = null, string? before = null)
    {
        var count = QueryCheck.Limit(limit);
        if (before is not null && !RecentEntries.IsKey(before))
            throw QueryCheck.Malformed("before", "'before' must be the value returned with the previous page.");
        var rows = await entries.QueryAsync(before, descending: true, count + 1, cancellationToken).ToListAsync(cancellationToken);
        return new EntriesPage([.. rows.Take(count).Select(row => row.Value)], rows.Count > count ? rows[count].Key : null);
    }

    private static async Task<Stats> StatsAsync(
        IReadModel<Total> totals, ReadModelClock clock, Throughput throughput, HttpContext context, CancellationToken cancellationToken)
    {
        var isLoading = context.RequestServices.GetService<StartupImport>()?.IsPending == true;
        // The page shows the lag next to these figures, so they need not be current.
        var all = await SumAsync(totals.AllowStale(), cancellationToken);
        return new Stats(all.Accounts, all.Movements, throughput.Total, throughput.PerSecond(), clock.Lag)
        {
            Applied = clock.Applied,
            IsLoading = isLoading,
        };
    }
}
