using Daybook.Core.Features;
using Daybook.Orleans.Silo;

namespace Daybook.Orleans.Tests.Clients;

/// <summary>Requests that get no response, or that their owner does not know.</summary>
public sealed class FailedRequestTests
{
    [Theory, InlineData(ErrorCode.Unavailable), InlineData(ErrorCode.StoreFailed)]
    public async Task Only_a_request_that_writes_is_in_doubt(ErrorCode code)
    {
        await using var book = await OpenAsync();
        var client = ClientOf(book, _ => throw new InDoubtException(code, "No response came."));

        Task[] reads =
        [
            client.Streams.ReadAsync(StreamId.For("purse", "p")).CountAsync().AsTask(),
            client.Scoped.OutcomeOfAsync(CommandId.From("fill", "1"), null, default).AsTask(),
            client.Partitions.RecordAsync("mail", null, default).AsTask(),
        ];

        foreach (var read in reads)
            Assert.True((await Assert.ThrowsAsync<DaybookException>(() => read)).IsTransient);
        await Assert.ThrowsAsync<InDoubtException>(() => client.TruncateAsync(default, new JournalOffset(1), default).AsTask());
    }

    [Fact]
    public async Task Survey_does_not_skip_an_owner_with_damaged_data()
    {
        await using var book = await OpenAsync();
        var damaged = new DaybookException(ErrorCode.Corrupted, "A request from another process failed.");
        var current = SurveyOf(_ => throw damaged);
        Assert.Same(damaged, await Assert.ThrowsAsync<DaybookException>(() => current.RunAsync(default).AsTask()));

        BookSurvey SurveyOf(Func<byte[], ValueTask<byte[]>> respond) => new(
            new RedactionPlan(["purse/p"], [], OldValues.Of(Guid.NewGuid(), []), "test", null, default),
            ClientOf(book, respond).Partitions, book.Scheduler, book.Time);
    }

    private static ValueTask<Book> OpenAsync() =>
        new DaybookBuilder().UseMemory().AddHandlers(typeof(PurseHandlers)).Configure(options => options.Partitions = 1).OpenAsync();

    private static BookClient ClientOf(Book book, Func<byte[], ValueTask<byte[]>> respond) => BookClient.Remote(
        book.Client.Models, book.Node.Book, new Network(respond), new BookClosing(),
        new DaybookOptions { Partitions = 1, RequestTimeout = TimeSpan.FromMilliseconds(50) }, book.Scheduler, book.Time, null);

    private sealed class Network(Func<byte[], ValueTask<byte[]>> respond) : IPartitionNetwork
    {
        public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout) => respond(request);

        public void Send(PartitionId to, byte[] message) => throw new NotSupportedException();
    }
}
