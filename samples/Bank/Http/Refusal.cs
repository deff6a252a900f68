using Bank.Accounts;

namespace Bank.Http;

/// <summary>Responds to a rejected payment or new account as the gateway does, and also names the field to correct.</summary>
internal static class Refusal
{
    /// <summary>Null for any other outcome or command.</summary>
    public static IResult? Of(object command, Outcome outcome) => outcome is not Outcome.Rejected rejected ? null
        : (command, rejected.Reason) switch
        {
            (Entries.Post, _) => null,
            (Transfer x, "not-found") when Names(rejected, x.From) => Missing(rejected, "$.from", x.From),
            (Transfer x, "not-found") when Names(rejected, x.To) => Missing(rejected, "$.to", x.To),
            (Deposit x, "not-found") => Missing(rejected, "$.account", x.Account),
            (Withdraw x, "not-found") => Missing(rejected, "$.account", x.Account),
            (_, "already-open") => Problem(rejected, "$.account", rejected.Detail),
            (_, "no-currency" or "duplicate-currency") => Problem(rejected, "$.currencies", rejected.Detail),
            (_, "unknown-currency") => Problem(rejected, "$.currency", rejected.Detail),
            (_, "invalid-amount" or "insufficient-funds" or "amount-overflow") => Problem(rejected, "$.amount", rejected.Detail),
            _ => null,
        };

    /// <summary>The book's rejection quotes the stream that is missing.</summary>
    private static bool Names(Outcome.Rejected rejected, AccountId account) =>
        rejected.Detail?.StartsWith($"'{account.Stream}' ", StringComparison.Ordinal) == true;

    private static IResult Missing(Outcome.Rejected rejected, string field, AccountId account) =>
        Problem(rejected, field, $"There is no account '{account}'.");

    private static IResult Problem(Outcome.Rejected rejected, string field, string? detail) => Results.Problem(
        detail ?? rejected.Reason, statusCode: StatusCodes.Status422UnprocessableEntity, title: "The command was rejected",
        extensions: new Dictionary<string, object?>
        {
            ["outcome"] = "rejected",
            ["commandId"] = rejected.CommandId.Value,
            ["reason"] = rejected.Reason,
            ["field"] = field,
        });
}
