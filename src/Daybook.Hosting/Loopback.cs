using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Hosting;

/// <summary>Has a book in one process encode and decode its questions and messages as a cluster does, for a
/// <see cref="Rehearsal"/>.</summary>
internal static class Loopback
{
    /// <summary>Carries each message between partitions as bytes.</summary>
    public static ITransport Transport(MessageCodec codec) => new Messages(codec);

    /// <summary>A client that asks the book by questions, as one in another process does.</summary>
    public static BookClient ClientOf(Book book) => BookClient.Remote(
        book.Client.Models, book.Node.Book, new Network(book.Node), new BookClosing(), book.Options, book.Scheduler, book.Time,
        observedAs: null);

    private sealed class Network(BookNode node) : IPartitionNetwork
    {
        public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] question, TimeSpan patience) => node.AnswerAsync(question);

        public void Send(PartitionId to, byte[] message) => node.Receive(message);
    }

    private sealed class Messages(MessageCodec codec) : ITransport
    {
        public void Send(TransactionMessage message, Action<TransactionMessage> deliver)
        {
            var encoder = EncoderPool.Take();
            codec.Write(encoder, message);
            var read = codec.Read(encoder.WrittenSpan);
            EncoderPool.Return(encoder);
            deliver(read);
        }

        public bool TrySendAway(TransactionMessage message) => false;
    }
}
