using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Messaging;

/// <summary>Extension methods that publish a book's events to a message broker.</summary>
public static class OutletExtensions
{
    /// <summary>
    /// Registers a background publisher that sends committed events to a message broker, in order within each of the book's partitions.
    /// </summary>
    /// <remarks>
    /// Delivery is at least once, or exactly once if the broker reports what it has stored. Monitor, await, retry and skip an outlet like a
    /// reaction, under the name <c>reaction:NAME</c>.
    /// </remarks>
    /// <param name="book">The book.</param>
    /// <param name="name">
    /// Letters, digits and underscores, starting with a letter; at most 40 characters. Changing the name creates a new outlet.
    /// </param>
    /// <param name="broker">The destination. No other outlet or program may write to it.</param>
    /// <param name="select">
    /// Maps an event to a message, or to null to skip it. It must be pure and fast, because it runs for every event and again after errors.
    /// If it throws, the outlet parks at the event. Default: <see cref="Message.Of"/>, which publishes every event as stored.
    /// </param>
    /// <param name="start">Where the outlet starts if it has no recorded progress. Default: with new events only.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is invalid or already in use.</exception>
    public static DaybookBuilder AddOutlet(
        this DaybookBuilder book, string name, IBroker broker, Func<ProjectedEvent, Message?>? select = null,
        ReactionStart start = ReactionStart.Now)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(broker);
        return Outlet.Add(book, name, broker.GetType(), start,
            (id, partitions, _, _) => new BrokerOutlet(id, partitions, broker, select ?? Message.Of));
    }

    /// <summary>
    /// Registers a background publisher that sends committed events to a message broker, in a single order for the whole book. It is slower
    /// than <c>AddOutlet</c>, which keeps the order only within each of the book's partitions.
    /// </summary>
    /// <remarks>
    /// A partition publishes only after the broker has confirmed the other partitions' earlier events. An event that cannot be published
    /// holds back all later ones.
    /// </remarks>
    /// <inheritdoc cref="AddOutlet"/>
    public static DaybookBuilder AddOrderedOutlet(
        this DaybookBuilder book, string name, IBroker broker, Func<ProjectedEvent, Message?>? select = null,
        ReactionStart start = ReactionStart.Now)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(broker);
        return Outlet.Add(book, name, broker.GetType(), start,
            (id, partitions, _, _) => new BrokerOutlet(id, partitions, broker, select ?? Message.Of), inOrder: true);
    }
}
