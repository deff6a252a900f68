using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Operations;

/// <summary>What became of a command.</summary>
/// <param name="Command">Its id.</param>
/// <param name="Outcome"><c>accepted</c>, <c>rejected</c>, <c>conflict</c>, <c>inDoubt</c>, or <c>unknown</c> when no partition remembers
/// it.</param>
/// <param name="Position">Where it was accepted.</param>
/// <param name="Version">The version of its first aggregate then; in a conflict the one that it had.</param>
/// <param name="Reason">Why it was rejected, or is in doubt.</param>
/// <param name="Detail">More about that.</param>
/// <param name="Stream">The stream that was in conflict.</param>
internal sealed record OutcomeReport(
    Guid Command, string Outcome, string? Position = null, long? Version = null, string? Reason = null, string? Detail = null,
    string? Stream = null)
{
    public static Query<OutcomeReport> OfCommand { get; } =
        Query.OfAnyBook("api/outcomes/{id:guid}", OutcomeJson.Default.OutcomeReport, FindAsync);

    private static async Task<OutcomeReport> FindAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var command = new CommandId(arguments.Required<Guid>("id"));
        return Of(command, await book.OutcomeOfAsync(command, cancellationToken).ConfigureAwait(false));
    }

    private static OutcomeReport Of(CommandId command, Outcome? outcome) => outcome switch
    {
        Daybook.Outcome.Accepted accepted => new(command.Value, "accepted", accepted.Position.ToString(), accepted.Version.Value),
        Daybook.Outcome.Rejected rejected => new(command.Value, "rejected", Reason: rejected.Reason, Detail: rejected.Detail),
        Daybook.Outcome.Conflict conflict =>
            new(command.Value, "conflict", Version: conflict.Actual.Value, Stream: conflict.Stream.Value),
        Daybook.Outcome.InDoubt doubt => new(command.Value, "inDoubt", Reason: doubt.Cause),
        _ => new(command.Value, "unknown"),
    };
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(OutcomeReport))]
internal sealed partial class OutcomeJson : JsonSerializerContext;
