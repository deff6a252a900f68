using System.Globalization;
using Daybook.Core.Features;

namespace Daybook.Cli.Outcomes;

/// <summary>Puts what a book has recorded about a command into words.</summary>
internal static class OutcomeText
{
    private const string Removed = "removed with a deleted aggregate";

    public static string Sentence(OutcomeReport outcome) => outcome.Outcome switch
    {
        "accepted" => $"Accepted at position {outcome.Position}; its aggregate has version {outcome.Version}.",
        "rejected" => $"Rejected: {Reason(outcome)}.",
        "conflict" => $"Conflict: stream '{outcome.Stream}' had version {outcome.Version}, not the expected one.",
        "inDoubt" => $"In doubt: {outcome.Reason}",
        _ => $"Unknown: command {outcome.Command} was not found. It was never decided, or it is older than the command retention. " +
            "For a command in a tenant's scope, pass --tenant. For the idempotency key of an authenticated user, pass --user.",
    };

    /// <summary>Why a command was rejected or in conflict.</summary>
    public static string Reason(OutcomeReport outcome) => outcome switch
    {
        { Outcome: "conflict" } => $"conflict (the stream had version {outcome.Version})",
        { IsRemoved: true } => $"its reason was {Removed}",
        { HasPersonalDetail: true } => $"{outcome.Reason} (the detail contains personal data)",
        { Detail: { } detail } => $"{outcome.Reason} ({detail})",
        _ => outcome.Reason!,
    };

    /// <summary>One line for each fact; none if only the outcome is known.</summary>
    public static IEnumerable<string> Facts(OutcomeReport outcome)
    {
        (string Name, string? Value)[] facts = outcome.Time is null ? [] :
        [
            ("time", Time(outcome)),
            ("command", outcome.Type
                ?? (outcome.IsRemoved ? Removed : "not known here; ask a running node that handles it, with --book http://HOST:PORT")),
            ("aggregates", Aggregates(outcome)),
            ("user", outcome.User ?? (outcome.IsRemoved ? Removed : "not recorded")),
            ("tenant", outcome.Tenant),
            ("correlation", outcome.CorrelationId),
            ("caused by", outcome.CausationId),
            .. outcome.Headers?.Select(header => ("header", (string?)$"{header.Key}: {header.Value}")) ?? [],
        ];
        return facts.Where(fact => fact.Value is not null).Select(fact => $"  {fact.Name,-12} {fact.Value}");
    }

    public static string Time(OutcomeReport outcome) =>
        outcome.Time!.Value.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    public static string Aggregates(OutcomeReport outcome) => (outcome.Aggregates, outcome.HasAllAggregates) switch
    {
        (null or [], true) => outcome.IsRemoved ? "deleted" : "none got events",
        (null or [], _) => outcome.Outcome == "accepted" ? "not known; its record was deleted" : "not recorded",
        ({ } all, true) => string.Join(", ", all),
        ({ } some, _) => $"{string.Join(", ", some)}, and maybe others",
    };
}
