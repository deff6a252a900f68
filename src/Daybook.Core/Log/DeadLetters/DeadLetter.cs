using System.Text.Json.Serialization;

namespace Daybook.Reactions;

/// <summary>
/// An event that was set aside because its reaction (side-effect handler) failed. The book keeps a copy until you retry or discard it.
/// </summary>
public sealed record DeadLetter
{
    /// <summary>The name of the reaction (side-effect handler) that failed, from its <see cref="ReactionAttribute"/>.</summary>
    public required string Reaction { get; init; }

    /// <summary>The stream (one aggregate's events) that the failed event belongs to, such as <c>account/alice</c>.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public required StreamId Stream { get; init; }

    /// <summary>The failed event's sequence number among its aggregate's events, from 1.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public required StreamVersion Version { get; init; }

    /// <summary>The stored type name of the event.</summary>
    public required string Type { get; init; }

    /// <summary>
    /// The idempotency key that was passed to every attempt to handle the event. Use it to check whether an external service received the
    /// call.
    /// </summary>
    /// <remarks>The reaction receives it as <see cref="ReactionContext.Id"/>.</remarks>
    public required Guid Id { get; init; }

    /// <summary>The number of failed attempts to handle the event, including retries requested after it was set aside.</summary>
    public required int Attempts { get; init; }

    /// <summary>When the last attempt to handle the event failed.</summary>
    public required DateTimeOffset FailedAt { get; init; }

    /// <summary>The last attempt's error with its type and inner causes, and with the event's encrypted values masked; at most 1,000
    /// characters.</summary>
    public required string Error { get; init; }
}
