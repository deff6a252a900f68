using System.Globalization;
using Bank.Accounts;
using Bank.Amounts;
using Bank.Audit;
using Bank.ReadModels;

namespace Bank.Http;

/// <summary>What the bank recorded for an account in some days.</summary>
/// <param name="Account">The account.</param>
/// <param name="From">The first day.</param>
/// <param name="Date">The last day.</param>
/// <param name="Opening">The balances before the first day.</param>
/// <param name="Closing">The balances at the end of the last day.</param>
/// <param name="Lines">A page of what happened in between, oldest first.</param>
/// <param name="After">The value of <c>after</c> for the next page; null on the last.</param>
public sealed record Statement(AccountId Account, DateOnly From, DateOnly Date, IReadOnlyList<Money> Opening, IReadOnlyList<Money> Closing,
    IReadOnlyList<StatementLine> Lines, long? After);

/// <summary>One event of a statement, with what it added to the balances.</summary>
public sealed record StatementLine(long Version, DateTimeOffset Time, string Description, IReadOnlyList<Money> Amounts);

/// <summary>Makes a statement from two states as of a time and the events between them. It needs no read model.</summary>
internal static class StatementEndpoint
{
    private static readonly EventBodies s_bodies = new();

    public static void MapStatements(this IEndpointRouteBuilder app) => app.MapRead("/statements/{**account}", StatementAsync);

    private static async Task<Statement> StatementAsync(HttpRequest request, IDaybook book, CancellationToken cancellationToken,
        string? date = null, string? from = null, string? timeZone = null, string? limit = null, string? after = null)
    {
        var account = AccountEndpoints.IdOf(RouteKey.Of(request, "account"), "account");
        var last = DayOf(date, "date");
        var first = from is null ? new DateOnly(last.Year, last.Month, 1) : DayOf(from, "from");
        if (first > last)
            throw QueryCheck.Malformed("from", $"'from' must not be after 'date'; it was '{from}'.");
        var (count, skipped) = (QueryCheck.Limit(limit), QueryCheck.Version(after, "after")?.Value ?? 0);

        var dayBefore = DateOnly.FromDayNumber(Math.Max(0, first.DayNumber - 1));
        var opening = await book.ReadAsOfAsync<Account>(account, EndOf(dayBefore, timeZone), cancellationToken);
        var closing = await book.ReadAsOfAsync<Account>(account, EndOf(last, timeZone), cancellationToken);
        if (closing.State is null)
            throw HttpProblemException.NotFound(
                $"The bank had no account '{account}' on {last:O}. An entry counts from the day on which it was posted or imported.");

        var start = Math.Clamp(skipped, opening.Version.Value, Math.Max(opening.Version.Value, closing.Version.Value));
        var lines = await book.Streams.ReadAsync(account.Stream, new StreamVersion(start + 1), cancellationToken: cancellationToken)
            .Take((int)Math.Clamp(closing.Version.Value - start, 0, count)).Select(LineOf).ToListAsync(cancellationToken);
        return new Statement(account, first, last, BalancesOf(opening.State), BalancesOf(closing.State), lines,
            start + count < closing.Version.Value ? start + count : null);
    }

    private static StatementLine LineOf(RecordedEvent recorded)
    {
        var body = s_bodies.Read(recorded);
        var description = body switch
        {
            Opened => "Account opened",
            Deposited => "Deposit",
            Withdrawn => "Withdrawal",
            TransferSent e => $"Transfer to {e.To}",
            TransferReceived e => $"Transfer from {e.From}",
            Posted e => $"{e.Date:O} {e.Description}",
            _ => recorded.Type,
        };
        return new StatementLine(recorded.Version.Value, recorded.Metadata.Time, description, [.. Movements.Of(body)]);
    }

    private static Money[] BalancesOf(Account? account) =>
        account is null ? [] : [.. account.Balances.OrderBy(x => x.Key).Select(x => new Money(x.Value, x.Key))];

    private static DateOnly DayOf(string? text, string field) =>
        DateOnly.TryParseExact(text, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day) ? day
        : throw QueryCheck.Malformed(field, $"'{field}' must be a date such as 2026-03-31; it was '{text}'.");

    private static DateTimeOffset EndOf(DateOnly day, string? zone)
    {
        if (zone is "")
            throw UnknownZone(zone);
        try
        {
            return AsOfTime.Parse(day.ToString("O", CultureInfo.InvariantCulture), zone);
        }
        catch (DaybookException)
        {
            throw UnknownZone(zone);
        }
    }

    private static HttpProblemException UnknownZone(string? zone) =>
        QueryCheck.Malformed("timeZone", $"'timeZone' must be a time zone such as Europe/Berlin; it was '{zone}'.");
}
