using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>The metadata that all events of one command share, such as the command's id, time and tenant.</summary>
public sealed record EventMetadata
{
    /// <summary>The id of the command that produced the event.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public required CommandId CommandId { get; init; }

    /// <summary>The UTC time at which the command was handled.</summary>
    /// <remarks>
    /// It comes from the clock of the partition's owner, with a resolution of 100 ns. An imported event keeps its original time. Times are
    /// not ordered; order comes from positions.
    /// </remarks>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The id of the earlier message or command that triggered this event's command, or null if none is known.</summary>
    public string? CausationId { get; init; }

    /// <summary>The id shared by all commands and events of one workflow, or null if none was given.</summary>
    public string? CorrelationId { get; init; }

    /// <summary>The command's tenant, or null if it has none.</summary>
    public string? Tenant { get; init; }

    /// <summary>The W3C <c>traceparent</c> of the sender; null when it was not traced.</summary>
    public string? TraceParent { get; init; }

    /// <summary>Application-defined headers, such as the user, or null if there are none.</summary>
    /// <remarks>
    /// The result of an <see cref="IPrepare{TCommand, TResult}"/> is stored under <see cref="PreparedAttribute.Header"/>.
    /// </remarks>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    internal BranchSize Size { get; init; }

    internal RecordOrigin Origin { get; init; }
}
