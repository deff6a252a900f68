using Daybook.Core.Clients;
using Daybook.Core.Inputs;
using Daybook.Core.Records;
using Daybook.Core.Remote;
using Daybook.Core.Remote.Questions;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.Fuzzing;

/// <summary>Damaged requests and responses between processes. A well-formed but wrong value gets the error of a local call.</summary>
public sealed class RequestFuzzTests
{
    private readonly Fuzzer _fuzzer = new(Tier.Size(100, 20_000))
    {
        Errors = [ErrorCode.Corrupted, ErrorCode.NewerFormat, ErrorCode.InvalidArgument, ErrorCode.UnknownType, ErrorCode.Unavailable],
    };

    private delegate Question Reader(ref RecordDecoder decoder);

    [Fact]
    public async Task Damaged_request_or_response_gets_a_named_error()
    {
        await using var book = await Books.OpenAsync(new MemoryLedgerStore(), new MemoryCoordinator(), o => o.Partitions = 1);
        var (id, model) = (new CommandId(Guid.NewGuid()), book.Client.Models.Now);
        await book.SendAsync(new Open("a", 100), id, new CommandOptions { Tenant = "tenant" });
        var wallet = model.Aggregate(typeof(Wallet));
        var (stream, options) = (wallet.StreamOf("a"), new CommandOptions { Tenant = "tenant" });
        var command = new SentCommand<Change>(model.Command<Change>(), new Change("a", 1)).Request(new(Guid.NewGuid()), options, null);
        var append = AppendRequest.For(model, new StreamId("raw/a"), ExpectedVersion.Any, [new EventData("raw", "{}"u8.ToArray())],
            new CommandId(Guid.NewGuid()), options);
        await FuzzAsync(book, new WriteQuestion(default, command, model), (ref d) => WriteQuestion.Read(ref d, model));
        await FuzzAsync(book, new WriteQuestion(default, append, model), (ref d) => WriteQuestion.Read(ref d, model));
        await FuzzAsync(book, new StateQuestion(default, stream, wallet, null), (ref d) => StateQuestion.Read(ref d, model));
        await FuzzAsync(book, new OutcomeQuestion(default, id), OutcomeQuestion.Read);
        await FuzzAsync(book, new EventsQuestion(default, stream, null, ReadDirection.Forwards, 10), EventsQuestion.Read);
        await FuzzAsync(book, new FeedQuestion(default, default, 10), FeedQuestion.Read);
        await FuzzAsync(book, new StreamsQuestion(default, "", 0), StreamsQuestion.Read);
        await FuzzAsync(book, new StatusQuestion(default), StatusQuestion.Read);
        await FuzzAsync(book, new SubscriptionQuestion(default, "name", new RecordChange("{}"u8.ToArray(), null)),
            SubscriptionQuestion.Read);
        await FuzzAsync(book, new TransactionQuestion(default), TransactionQuestion.Read);
        await FuzzAsync(book, new InDoubtQuestion(default, false), InDoubtQuestion.Read);
        await FuzzAsync(book, new LockWaitsQuestion(default), LockWaitsQuestion.Read);
        await FuzzAsync(book, new RangeQuestion(default), RangeQuestion.Read);
        await FuzzAsync(book, new NamingQuestion(default), NamingQuestion.Read);
    }

    private async Task FuzzAsync<T>(Book book, Question<T> question, Reader read)
    {
        using var encoder = new RecordEncoder();
        question.Write(encoder);
        await _fuzzer.RunAsync([encoder.WrittenSpan.ToArray()], bytes =>
        {
            var decoder = new RecordDecoder(bytes);
            read(ref decoder);
        });
        var response = await book.Node.AnswerAsync(QuestionFrame.Of(question, book.Node.Book));
        await _fuzzer.RunAsync([WithoutError(response)], bytes =>
        {
            var decoder = new RecordDecoder(bytes);
            question.ReadAnswer(ref decoder);
        });
    }

    private static byte[] WithoutError(byte[] response)
    {
        var decoder = new RecordDecoder(response);
        Assert.Null(MessageBodies.ReadError(ref decoder));
        return response[decoder.Position..];
    }
}
