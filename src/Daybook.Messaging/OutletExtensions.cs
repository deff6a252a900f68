using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Messaging;

/// <summary>Adds outlets to a book.</summary>
public static class OutletExtensions
{
    /// <summary>
    /// Publishes committed events to a broker: in the order of each partition, at least once, and exactly once for consumers of a broker
    /// that reports what it has. An outlet is shown, waited for, retried and skipped as a reaction is, by the name <c>reaction:NAME</c>.
    /// </summary>
    /// <param name="book">The book.</param>
    /// <param name="name">Letters, digits and underscores, starting with a letter; at most 40 characters. An outlet of another name is a
    /// new one.</param>
    /// <param name="broker">Where to: a place that no other outlet or program writes to.</param>
    /// <param name="select">
    /// What to publish of an event, null for nothing. Pure and quick: it is asked for every event of the book, and again after an error.
    /// When it throws, the outlet parks at the event. Default: every event as it is stored, <see cref="Message.Of"/>.
    /// </param>
    /// <param name="start">Where the outlet starts while it has no progress. Default: with what is recorded from now on.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is not allowed or taken.</exception>
    public static DaybookBuilder AddOutlet(
        this DaybookBuilder book, string name, IBroker broker, Func<ProjectedEvent, Message?>? select = null,
        ReactionStart start = ReactionStart.Now)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(broker);
        return Outlet.Add(book, name, broker.GetType(), start,
            (id, partitions, _, _) => new BrokerOutlet(id, partitions, broker, select ?? Message.Of));
    }
}
