namespace Daybook;

/// <summary>Sends everything to one book in this process, encoded as for another process.</summary>
internal sealed class LoopbackNetwork(BookNode node) : IPartitionNetwork
{
    /// <summary>A client that reaches the book as a remote one would.</summary>
    public static BookClient ClientOf(Book book) => BookClient.Remote(
        book.Client.Models, book.Node.Book, new LoopbackNetwork(book.Node), new BookClosing(), book.Options, book.Scheduler, book.Time,
        observedAs: null);

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout) => node.AnswerAsync(request);

    public void Send(PartitionId to, byte[] message) => node.Receive(message);
}
