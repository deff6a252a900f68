using System.Text.Json;
using System.Text.Json.Serialization;
using Bank.Accounts;
using Bank.Amounts;
using Bank.Entries;

namespace Bank.Http;

/// <summary>The body of a journal entry; its id is the idempotency key.</summary>
/// <param name="Date">The date it is booked on.</param>
/// <param name="Description">What it is for.</param>
/// <param name="Postings">Its postings.</param>
/// <param name="Legs">The same under its older name; exactly one of the two must be present.</param>
public sealed record PostBody(
    DateOnly Date, string Description, IReadOnlyList<Posting>? Postings = null, IReadOnlyList<Posting>? Legs = null);

/// <summary>The endpoints that change something. Each needs an <c>Idempotency-Key</c>.</summary>
internal static class CommandEndpoints
{
    /// <summary>A field that is misspelled, missing or repeated is an error.</summary>
    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
        AllowDuplicateProperties = false,
        Converters = { new AmountConverter() },
    };

    public static void MapCommands(this IEndpointRouteBuilder app)
    {
        app.MapCommand<Open>("/accounts", (body, _) => BodyCheck.Open(body));
        app.MapCommand<Deposit>("/deposits", (body, _) => BodyCheck.Payment(body, body.Account, new Money(body.Amount, body.Currency)));
        app.MapCommand<Withdraw>("/withdrawals", (body, _) => BodyCheck.Payment(body, body.Account, new Money(body.Amount, body.Currency)));
        app.MapCommand<Transfer>("/transfers", (body, _) => BodyCheck.Transfer(body));
        app.MapCommand<PostBody>("/entries", BodyCheck.Entry);
    }

    private static void MapCommand<TBody>(this IEndpointRouteBuilder app, string pattern, Func<TBody, CommandId, CheckedCommand> check)
        where TBody : notnull =>
        app.MapPost(pattern, async (HttpRequest request, IDaybook book, Throughput throughput, CancellationToken cancellationToken) =>
        {
            CommandHeaders.IdOf(request); // a bad key is reported before the body is read
            var options = CommandHeaders.OptionsOf(request);
            var body = await JsonBody.ReadAsync<TBody>(request, s_json);
            var id = await CommandHeaders.IdOfAsync(request, options, id => check(body, id).Command);
            var command = check(body, id);
            await AdmitAsync(command, id, book, cancellationToken);
            var outcome = await book.SendAsync(command.Command, id, options, cancellationToken);
            throughput.Count();
            return Refusal.Of(command.Command, outcome) ?? new OutcomeResult(outcome, command.Created);
        });

    /// <summary>A retry passes whatever the rules are now: the book answers it with the recorded outcome.</summary>
    /// <exception cref="HttpProblemException">A new command breaks a rule.</exception>
    private static async ValueTask AdmitAsync(CheckedCommand command, CommandId id, IDaybook book, CancellationToken cancellationToken)
    {
        if (command.Violations.Count == 0 || await book.OutcomeOfAsync(id, command.First, cancellationToken) is not null)
            return;
        foreach (var violation in command.Violations)
        {
            if (!await violation.IsWaivedAsync(book, cancellationToken))
                throw BodyCheck.Malformed(violation.Field, violation.Problem);
        }
    }
}
