using System.Globalization;
using Daybook.Projections;

namespace Daybook.Messaging;

/// <summary>
/// Identifies the last event of one Daybook partition that a message broker has stored, so that publishing can resume after it.
/// </summary>
/// <param name="Id">The id of the message.</param>
/// <param name="Book">The id of the book that the event came from.</param>
/// <param name="Outlet">The name of the publisher that sent the message, as registered with <c>AddOutlet</c>.</param>
/// <param name="Partition">The Daybook partition that the published event came from.</param>
/// <param name="Epoch">
/// The fencing token of the process that published the message: a number that increases whenever the partition gets a new owner.
/// </param>
/// <param name="Offset">The published event's position in the event log of its Daybook partition. It is not the broker's offset.</param>
public sealed record LastMessage(Guid Id, Guid Book, string Outlet, PartitionId Partition, Epoch Epoch, JournalOffset Offset)
{
    /// <summary>The stream of its event; null if the message was not read from headers.</summary>
    internal string? Stream { get; init; }

    /// <summary>The tenant in its event's metadata.</summary>
    internal string? Tenant { get; init; }

    /// <summary>
    /// Parses a broker message's headers to find out which event it carries. Throws if Daybook did not publish the message.
    /// </summary>
    /// <param name="place">The log's name, for error messages.</param>
    /// <param name="header">Returns the value of a header; null where the message lacks it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no outlet published it.</exception>
    public static LastMessage Read(string place, Func<string, string?> header)
    {
        ArgumentNullException.ThrowIfNull(header);
        return Guid.TryParse(header(MessageHeaders.Id), out var id)
            && Guid.TryParse(header(MessageHeaders.Book), out var book)
            && header(MessageHeaders.Outlet) is { } outlet
            && int.TryParse(header(MessageHeaders.Partition), CultureInfo.InvariantCulture, out var partition)
            && long.TryParse(header(MessageHeaders.Epoch), CultureInfo.InvariantCulture, out var epoch)
            && long.TryParse(header(MessageHeaders.Offset), CultureInfo.InvariantCulture, out var offset)
            ? new LastMessage(id, book, outlet, new PartitionId(partition), new Epoch(epoch), new JournalOffset(offset))
            {
                Stream = header(MessageHeaders.Stream),
                Tenant = header(MessageHeaders.Tenant),
            }
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"The last message in {place} was not published by an outlet. An outlet must be the only writer there. Give it a " +
                "dedicated topic or subject.");
    }

    /// <summary>Describes a message that the broker has stored.</summary>
    internal static LastMessage Of(OutgoingMessage message) =>
        Read("the outlet", name => message.Headers.FirstOrDefault(header => header.Key == name).Value);

    /// <summary>Checks that a producer may continue after this message.</summary>
    /// <param name="producer">The producer.</param>
    /// <param name="feed">Its journal.</param>
    /// <param name="hasSuccessor">Whether the journal has a later owner. Needed only if the message is of a later epoch.</param>
    internal void Check(Producer producer, IEventFeed feed, bool hasSuccessor)
    {
        if ((Book, Outlet, Partition) != (producer.Book, producer.Outlet, producer.Partition))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Outlet '{producer.Outlet}' of book {producer.Book} publishes partition {producer.Partition} where outlet '{Outlet}' of " +
                $"book {Book} has published partition {Partition}. Give it a dedicated topic or subject, or delete the messages that are " +
                "there.");
        if (hasSuccessor)
            throw new DaybookException(ErrorCode.StaleEpoch,
                $"Epoch {Epoch} has published events of partition {producer.Partition} to outlet '{producer.Outlet}'; " +
                $"epoch {producer.Epoch} must stop.");
        // A restored disk repeats epochs, so even a message of the producer's own epoch may be from the lost history.
        if (Epoch > producer.Epoch || Offset >= (Epoch < producer.Epoch ? feed.TakenOverAt : feed.Head))
            throw Diverged(producer.Outlet);
    }

    /// <summary>The journal has another event, or none, where this one was, or it has not reached this epoch.</summary>
    internal DaybookException Diverged(string outlet) => new(ErrorCode.Corrupted,
        $"Outlet '{outlet}' has published offset {Offset} of partition {Partition} in epoch {Epoch}, and that is not in the journal: the " +
        "journal was restored from a backup, or lost its end. To continue, keep the outlet's name and give it a new topic or subject. " +
        "A new name would skip the events since the restore. Consumers keep what was already published, and can then see other events " +
        "with the same stream and version.");

    /// <summary>Whether this is the message of an event.</summary>
    internal bool IsOf(RecordedEvent recorded) => recorded.Position.Offset == Offset && IdempotencyId.Of(Outlet, recorded).Value == Id;
}
