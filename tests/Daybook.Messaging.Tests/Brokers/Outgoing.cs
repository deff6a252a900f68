using System.Globalization;
using System.Text;
using Daybook.Projections;

namespace Daybook.Messaging.Tests.Brokers;

/// <summary>Messages for tests that use an adapter without a book.</summary>
internal static class Outgoing
{
    internal static Producer Producer(Guid book, long epoch) =>
        new(book, OutletBook.Outlet, new PartitionId(0), OutletBook.Partitions, new Epoch(epoch));

    /// <summary>The usual message of an event, with spaces after its JSON.</summary>
    internal static Message Padded(ProjectedEvent projected, int spaces) =>
        new(projected.Recorded.Stream.Value, (byte[])[.. projected.Recorded.Data.Span, .. Enumerable.Repeat((byte)' ', spaces)]);

    /// <summary>The event of a record; its number is the offset.</summary>
    internal static OutgoingMessage Message(Guid book, long epoch, long offset, byte[]? body = null)
    {
        var data = Encoding.UTF8.GetBytes($$"""{"number":{{offset.ToString(CultureInfo.InvariantCulture)}}}""");
        var recorded = new RecordedEvent(
            new StreamId("note/a"), new StreamVersion(offset + 1), new Position(new PartitionId(0), new JournalOffset(offset)), "noted.v1",
            data,
            new EventMetadata { CommandId = CommandId.From("test", offset.ToString(CultureInfo.InvariantCulture)),
                Time = DateTimeOffset.UnixEpoch });
        var id = IdempotencyId.Of(OutletBook.Outlet, recorded).Value;
        return new OutgoingMessage(id, new Message("note/a", body ?? data),
            MessageHeaders.Of(Producer(book, epoch), id, recorded, new Dictionary<string, string>()), recorded);
    }
}
