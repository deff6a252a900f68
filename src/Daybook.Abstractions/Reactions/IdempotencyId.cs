using System.Globalization;

namespace Daybook;

/// <summary>
/// An idempotency key for one reaction and one event, the same for every delivery on every node. Pass it to the external system, for
/// example as a payment's idempotency key or a message id, so that it can deduplicate.
/// </summary>
/// <param name="Value">The idempotency key as a GUID.</param>
public readonly record struct IdempotencyId(Guid Value)
{
    /// <summary>Computes the idempotency key for a reaction and an event.</summary>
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
