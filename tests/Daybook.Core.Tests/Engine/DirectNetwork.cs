using Daybook.Core.Rpc;

namespace Daybook.Core.Tests.Engine;

/// <summary>Carries the encoded requests of a remote client to a book in the same process.</summary>
internal sealed class DirectNetwork(BookNode node) : IPartitionNetwork
{
    public static BookClient ClientOf(Book book) => BookClient.Remote(
        book.Client.Models, book.Node.Book, new DirectNetwork(book.Node), new BookClosing(), book.Options, book.Scheduler, book.Time,
        observedAs: null);

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] question, TimeSpan patience) => node.AnswerAsync(question);

    public void Send(PartitionId to, byte[] message) => node.Receive(message);
}
