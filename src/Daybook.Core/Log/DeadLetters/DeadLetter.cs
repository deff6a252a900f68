using System.Text.Json.Serialization;

namespace Daybook.Reactions;

/// <summary>An event that a reaction has given up on. The book keeps a copy of it until it is replayed or dropped.</summary>
public sealed record DeadLetter
{
    /// <summary>The name of the reaction, as in <see cref="ReactionAttribute"/>.</summary>
    public required string Reaction { get; init; }

    /// <summary>The stream of the event.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public required StreamId Stream { get; init; }

    /// <summary>The version of the event in its stream.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public required StreamVersion Version { get; init; }

    /// <summary>The stored type name of the event.</summary>
    public required string Type { get; init; }

    /// <summary>
    /// The idempotency key (<see cref="ReactionContext.Id"/>) that every attempt used. An external system may have received it.
    /// </summary>
    public required Guid Id { get; init; }

    /// <summary>How many attempts have failed, replays included.</summary>
    public required int Attempts { get; init; }

    /// <summary>When the last attempt failed.</summary>
    public required DateTimeOffset FailedAt { get; init; }

    /// <summary>The last attempt's error message, with the event's encrypted values masked; at most 1,000 characters.</summary>
    public required string Error { get; init; }
}
