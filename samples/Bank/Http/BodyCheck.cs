using Bank.Accounts;
using Bank.Amounts;
using Bank.Entries;
using Bank.Input;

namespace Bank.Http;

/// <summary>The command that a body asks for.</summary>
/// <param name="Command">The command.</param>
/// <param name="First">The stream of the aggregate that it names first, whose partition remembers its outcome.</param>
/// <param name="Violations">The rules for new data that it breaks.</param>
/// <param name="Created">The path of what it creates; null for nothing.</param>
internal sealed record CheckedCommand(object Command, StreamId First, IReadOnlyList<Violation> Violations, string? Created = null);

/// <summary>Checks the values of bodies. A malformed one throws <see cref="HttpProblemException"/>, which names the field.</summary>
internal static class BodyCheck
{
    public static CheckedCommand Open(Open body)
    {
        Violation[] violations =
        [
            .. Account("$.account", body.Account),
            .. body.Currencies.SelectMany((currency, i) => Currency($"$.currencies[{i}]", currency, body.Account)),
        ];
        return new(body, body.Account.Stream, violations, PathOf(body.Account));
    }

    public static CheckedCommand Payment(object body, AccountId account, Money money)
    {
        Violation[] violations = [.. Account("$.account", account), .. Amount(money, account)];
        return new(body, account.Stream, violations);
    }

    public static CheckedCommand Transfer(Transfer body)
    {
        Violation[] violations =
            [.. Account("$.from", body.From), .. Account("$.to", body.To), .. Amount(new Money(body.Amount, body.Currency), body.From)];
        if (body.From == body.To)
            throw Malformed("$.to", $"the money comes from '{body.From}'; choose another account to send it to");
        return new(body, body.From.Stream, violations);
    }

    public static CheckedCommand Entry(PostBody body, CommandId id)
    {
        var (name, postings) = body switch
        {
            { Legs: not null, Postings: not null } => throw Malformed("$", "'postings' and 'legs' are the same; give one of them"),
            { Postings: { } given } => ("postings", given),
            { Legs: { } given } => (Entries.Posting.JsonName, given),
            _ => throw Malformed("$", "'postings' is missing"),
        };
        var post = new Post(new JournalEntryId(id.Value), body.Date, body.Description, postings);
        Violation[] violations =
        [
            .. Violation.Of("$.description", TextRules.OfText(body.Description, "the description")),
            .. postings.SelectMany((posting, i) => Posting($"$.{name}[{i}]", posting)),
        ];
        return new(post, post.Entry.Stream, violations, $"/entries/{post.Entry}");
    }

    public static HttpProblemException Malformed(string field, string problem) =>
        new(StatusCodes.Status400BadRequest, "Malformed body", $"{(field == "$" ? "" : field + ": ")}{problem}.", field);

    private static IEnumerable<Violation> Posting(string field, Posting posting) =>
    [
        .. Account($"{field}.account", posting.Account),
        .. Currency($"{field}.currency", posting.Currency, posting.Account),
        .. Violation.Of($"{field}.amount", AmountLimits.ProblemOfPosting(posting.Money)),
    ];

    private static IEnumerable<Violation> Amount(Money money, AccountId account) =>
        [.. Currency("$.currency", money.Currency, account), .. Violation.Of("$.amount", AmountLimits.ProblemOfPayment(money))];

    private static IEnumerable<Violation> Account(string field, AccountId account) =>
        TextRules.OfAccount(account.Value) is { } problem ? throw Malformed(field, problem) : Violation.OfAccount(field, account);

    private static IEnumerable<Violation> Currency(string field, Currency currency, AccountId account) =>
        TextRules.OfCurrency(currency.Code) is { } problem
            ? throw Malformed(field, problem)
            : Violation.OfCurrency(field, currency, account)
                .Concat(Violation.Of(field, CurrencySpelling.ProblemOf(currency), account, currency));

    private static string PathOf(AccountId account) => $"/accounts/{RouteKey.Escape(account.Value)}";
}
