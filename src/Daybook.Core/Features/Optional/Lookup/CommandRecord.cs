using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>
/// The stored information about a handled command, such as its outcome, time and user. The command object itself is not stored.
/// </summary>
public sealed record CommandRecord
{
    /// <summary>The command's outcome, which includes its id.</summary>
    public required Outcome Outcome { get; init; }

    /// <summary>The time at which the command was handled, in UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The command's type name, without the namespace; null if it is unknown.</summary>
    /// <remarks>
    /// Accepted commands, and rejections below compatibility level 0.3.0, record only a hash of the name. For those, it is null unless this
    /// process has a handler for the type.
    /// </remarks>
    public string? Type { get; init; }

    /// <summary>
    /// The aggregates that the command wrote events to. If it was rejected or had a version conflict, the aggregates that it targeted, in
    /// order.
    /// </summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public IReadOnlyList<StreamId> Aggregates { get; init; } = [];

    /// <summary>
    /// Whether <see cref="Aggregates"/> is known to list every aggregate that the command wrote to or, if it was rejected, targeted.
    /// </summary>
    /// <remarks>
    /// False if a rejection was recorded below compatibility level 0.3.0, or a record of an accepted command was truncated or not found.
    /// </remarks>
    public bool HasAllAggregates { get; init; }

    /// <summary>The user who sent the command (<see cref="CommandOptions.User"/>); null for none.</summary>
    public string? User { get; init; }

    /// <summary>
    /// The tenant that the command was sent for, from <see cref="CommandOptions.Tenant"/> or the caller's tenant scope; null for none.
    /// </summary>
    public string? Tenant { get; init; }

    /// <summary>
    /// The id that the sender set in <see cref="CommandOptions.CorrelationId"/> to group related commands; null for none.
    /// </summary>
    public string? CorrelationId { get; init; }

    /// <summary>The id of the message that caused the command, as set in <see cref="CommandOptions.CausationId"/>; null for none.</summary>
    public string? CausationId { get; init; }

    /// <summary>The custom key-value pairs sent with the command in <see cref="CommandOptions.Headers"/>; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>A command with the names that a scope uses.</summary>
    internal static CommandRecord Of(LoggedCommand command, string? type, TenantScope scope, CommandId id)
    {
        var options = command.Header.Options;
        var headers = options.Headers?.Where(header => !header.Key.StartsWith("daybook.", StringComparison.Ordinal)).ToDictionary();
        return new CommandRecord
        {
            Outcome = scope.Local(command.Outcome!, id), Time = command.Time, Type = type,
            Aggregates = [.. command.Streams.Select(stream => scope.Local(stream))], HasAllAggregates = !command.LacksStreams,
            User = options.User, Tenant = options.Tenant, CorrelationId = options.CorrelationId, CausationId = options.CausationId,
            Headers = headers is { Count: > 0 } ? headers : null,
        };
    }
}

/// <summary>The commands for one aggregate that were rejected or had a version conflict.</summary>
/// <remarks>
/// Rejections that name no aggregate, such as those recorded below compatibility level 0.3.0, are not listed but may concern this one.
/// </remarks>
/// <param name="Commands">The aggregate's commands that were rejected or had a version conflict, newest first.</param>
/// <param name="HasMore">Whether the list reached the requested maximum length, so older rejected commands may exist.</param>
/// <param name="HasUnattributed">
/// Whether the list may be incomplete, because some stored rejections do not say which aggregate they were for.
/// </param>
public sealed record RejectionList(IReadOnlyList<CommandRecord> Commands, bool HasMore, bool HasUnattributed);
