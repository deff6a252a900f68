using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Operations;

namespace Daybook.Core.Features;

/// <summary>What became of a command. The members without a comment are those of <see cref="CommandRecord"/>, with stored names.</summary>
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
    public static Query<OutcomeReport> OfCommand { get; } = Query.OfAnyBook("api/outcomes/{id:guid}", OutcomeJson.Default.OutcomeReport,
        (book, arguments, token) => FindAsync(book, new CommandId(arguments.Required<Guid>("id")), token));

    /// <summary>Whether the detail is left out because it is encrypted.</summary>
    public bool HasPersonalDetail { get; init; }

    /// <summary>Whether the deletion of an aggregate has removed its metadata. A rejection's reason is then not the original one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRemoved { get; init; }

    /// <summary>Null if only the outcome is known. The following members are then empty too.</summary>
    public DateTimeOffset? Time { get; init; }

    public string? Type { get; init; }

    public IReadOnlyList<string>? Aggregates { get; init; }

    public bool? HasAllAggregates { get; init; }

    public string? User { get; init; }

    public string? Tenant { get; init; }

    public string? CorrelationId { get; init; }

    public string? CausationId { get; init; }

    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>In a timeline, the number of commands that led to it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Depth { get; init; }

    /// <summary>In a timeline, the reaction or timer that sent it, in words; null for any other sender.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SentBy { get; init; }

    /// <summary>In a timeline, its events.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TimelineEvent>? Events { get; init; }

    /// <summary>The <see cref="Events"/> as lines of text.</summary>
    public IEnumerable<string> DescribeEvents() => (Events ?? []).Select(each => each.Describe());

    /// <summary>The book decides what an ambiguous id means.</summary>
    public static async Task<OutcomeReport> FindAsync(IBookSource book, CommandId id, CancellationToken cancellationToken)
    {
        var finder = await CommandFinder.OfAsync(book, cancellationToken).ConfigureAwait(false);
        try
        {
            var found = await finder.FindAsync(id, null, cancellationToken).ConfigureAwait(false);
            return found is null ? Of(id, null) : Of(found, finder);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return Of(id, await book.OutcomeOfAsync(id, cancellationToken).ConfigureAwait(false));
        }
    }

    public static OutcomeReport Of(LoggedCommand command, CommandFinder finder)
    {
        var record = CommandRecord.Of(command, finder.TypeOf(command), default, command.Id);
        return Of(command.Id, record.Outcome) with
        {
            Time = record.Time, Type = record.Type, Aggregates = [.. record.Aggregates.Select(stream => stream.Value)],
            HasAllAggregates = record.HasAllAggregates, User = record.User, Tenant = record.Tenant, CorrelationId = record.CorrelationId,
            CausationId = record.CausationId, Headers = record.Headers, IsRemoved = RemovedCommands.Has(command),
        };
    }

    private static OutcomeReport Of(CommandId command, Outcome? outcome) => outcome switch
    {
        Daybook.Outcome.Accepted accepted => new(command.Value, "accepted", accepted.Position.ToString(), accepted.Version.Value),
        Daybook.Outcome.Rejected { Detail: { } detail } rejected when SealedBody.Is(Encoding.UTF8.GetBytes(detail)) =>
            new(command.Value, "rejected", Reason: rejected.Reason) { HasPersonalDetail = true },
        Daybook.Outcome.Rejected rejected => new(command.Value, "rejected", Reason: rejected.Reason, Detail: rejected.Detail),
        Daybook.Outcome.Conflict conflict =>
            new(command.Value, "conflict", Version: conflict.Actual.Value, Stream: conflict.Stream.Value),
        Daybook.Outcome.InDoubt doubt => new(command.Value, "inDoubt", Reason: doubt.Cause),
        _ => new(command.Value, "unknown"),
    };
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(OutcomeReport))]
[JsonSerializable(typeof(KeyReport))]
[JsonSerializable(typeof(RejectionsReport))]
[JsonSerializable(typeof(TimelineReport))]
internal sealed partial class OutcomeJson : JsonSerializerContext;
