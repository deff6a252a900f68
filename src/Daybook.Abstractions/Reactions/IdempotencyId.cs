using System.Globalization;

namespace Daybook;

/// <summary>
/// An idempotency key that is the same every time a given event is delivered to a given reaction. Pass it to an external service, such as a
/// payment API, so that the service can ignore repeated calls.
/// </summary>
/// <param name="Value">The idempotency key as a GUID.</param>
public readonly record struct IdempotencyId(Guid Value)
{
    /// <summary>
    /// Computes the idempotency key that the named reaction gets for an event. The same name and event always give the same key.
    /// </summary>
    /// <remarks>
    /// It is derived from the reaction's name, the event's stream and version, and the id of the event's command, so two books never share
    /// a key.
    /// </remarks>
    /// <param name="reaction">The reaction's name; another name gives other ids.</param>
    /// <param name="recorded">The event.</param>
    public static IdempotencyId Of(string reaction, RecordedEvent recorded)
    {
        ArgumentNullException.ThrowIfNull(reaction);
        ArgumentNullException.ThrowIfNull(recorded?.Metadata, nameof(recorded));
        var version = recorded.Version.Value.ToString(CultureInfo.InvariantCulture);
        return new(NameBasedId.Of("daybook.reaction", reaction, recorded.Stream.Value, version, recorded.Metadata.CommandId.ToString()));
    }

    /// <summary>
    /// Derives the id for a command that the reaction sends. A redelivery gets the same id, so the command takes effect once.
    /// </summary>
    /// <param name="step">Distinguishes several commands of one reaction; empty for the only one.</param>
    public CommandId ToCommandId(string step = "")
    {
        ArgumentNullException.ThrowIfNull(step);
        return new(NameBasedId.Of("daybook.reaction.command", ToString(), step));
    }

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("D");
}
