using System.Globalization;
using Bank.Accounts;
using Bank.Amounts;
using Bank.Audit;
using Bank.ReadModels;

namespace Bank.Http;

/// <summary>The entries and payments of an account that are dated in some days.</summary>
/// <param name="Account">The account.</param>
/// <param name="From">The first day.</param>
/// <param name="Date">The last day.</param>
/// <param name="Opening">The balances before the first day.</param>
/// <param name="Closing">The balances at the end of the last day.</param>
/// <param name="Lines">A page of the lines in between, by date, and within a day in the order of recording.</param>
/// <param name="After">The value of <c>after</c> for the next page; null on the last.</param>
public sealed record Statement(AccountId Account, DateOnly From, DateOnly Date, IReadOnlyList<Money> Opening, IReadOnlyList<Money> Closing,
    IReadOnlyList<StatementLine> Lines, long? After);

/// <summary>One event of a statement.</summary>
/// <param name="Version">The event's version in the account's stream.</param>
/// <param name="Date">The date of a journal entry, or the day on which a payment was recorded.</param>
/// <param name="Time">When the bank recorded it.</param>
/// <param name="Description">What it was for.</param>
/// <param name="Amounts">What it added to the balances.</param>
/// <param name="CommandId">The command that caused it.</param>
/// <param name="Position">Where it is in the book.</param>
/// <param name="Entry">The journal entry that it belongs to; null for a payment.</param>
public sealed record StatementLine(long Version, DateOnly Date, DateTimeOffset Time, string Description, IReadOnlyList<Money> Amounts,
    Guid CommandId, string Position, Guid? Entry);

/// <summary>Makes a statement from the account's whole stream, because an entry can be posted long before or after its date.</summary>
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
        _ = EndOf(last, timeZone); // an unknown zone is refused even if no payment needs it
        var count = QueryCheck.Limit(limit);
        var previous = QueryCheck.Version(after, "after")?.Value ?? 0;

        var current = await book.ReadAsync<Account>(account, cancellationToken: cancellationToken);
        if (current.State is null)
            throw HttpProblemException.NotFound($"There is no account '{account}'.");
        var opening = new SortedDictionary<Currency, decimal>(current.State.Balances.ToDictionary(x => x.Key, _ => 0m));
        var lines = new List<StatementLine>();
        await foreach (var recorded in book.Streams.ReadAsync(account.Stream, cancellationToken: cancellationToken))
        {
            if (LineOf(recorded, timeZone) is not { } line || line.Date > last)
                continue;
            if (line.Date < first)
                Add(opening, line.Amounts);
            else
                lines.Add(line);
        }
        var closing = new SortedDictionary<Currency, decimal>(opening);
        Add(closing, lines.SelectMany(line => line.Amounts));

        var ordered = lines.OrderBy(line => line.Date).ToList();
        var start = ordered.FindIndex(line => line.Version == previous) + 1;
        if (start == 0 && previous > 0)
            throw QueryCheck.Malformed("after", "'after' must be the value returned with the previous page.");
        StatementLine[] page = [.. ordered.Skip(start).Take(count)];
        return new Statement(account, first, last, BalancesOf(opening), BalancesOf(closing), page,
            start + count < ordered.Count ? page[^1].Version : null);
    }

    /// <summary>Null for the opening of the account, which moves nothing, and which an import records years after the entries.</summary>
    private static StatementLine? LineOf(RecordedEvent recorded, string? zone)
    {
        var body = s_bodies.Read(recorded);
        if (body is Opened)
            return null;
        var description = body switch
        {
            Deposited => "Deposit",
            Withdrawn => "Withdrawal",
            TransferSent e => $"Transfer to {e.To}",
            TransferReceived e => $"Transfer from {e.From}",
            Posted e => e.Description,
            _ => recorded.Type,
        };
        var time = recorded.Metadata.Time;
        var date = body is Posted posted ? posted.Date : DayOf(time, zone);
        return new StatementLine(recorded.Version.Value, date, time, description, [.. Movements.Of(body).Select(MinorUnits.Scaled)],
            recorded.Metadata.CommandId.Value, recorded.Position.ToString(), (body as Posted)?.Entry.Value);
    }

    private static void Add(SortedDictionary<Currency, decimal> balances, IEnumerable<Money> amounts)
    {
        foreach (var money in amounts)
            balances[money.Currency] = ExactDecimal.Add(balances.GetValueOrDefault(money.Currency), money.Amount);
    }

    private static Money[] BalancesOf(SortedDictionary<Currency, decimal> balances) =>
        [.. balances.Select(x => MinorUnits.Scaled(new Money(x.Value, x.Key)))];

    private static DateOnly DayOf(string? text, string field) =>
        DateOnly.TryParseExact(text, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day) ? day
        : throw QueryCheck.Malformed(field, $"'{field}' must be a date such as 2026-03-31; it was '{text}'.");

    /// <summary>The day of a time in a zone, which is at most one day from that in UTC.</summary>
    private static DateOnly DayOf(DateTimeOffset time, string? zone)
    {
        var day = DateOnly.FromDateTime(time.UtcDateTime);
        return time > EndOf(day, zone) ? day.AddDays(1) : time > EndOf(day.AddDays(-1), zone) ? day : day.AddDays(-1);
    }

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
