using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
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

    private delegate RpcRequest Reader(ref RecordDecoder decoder);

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
        await FuzzAsync(book, new WriteRpc(default, command, model), (ref d) => WriteRpc.Read(ref d, model));
        await FuzzAsync(book, new WriteRpc(default, append, model), (ref d) => WriteRpc.Read(ref d, model));
        await FuzzAsync(book, new StateRpc(default, stream, wallet, null), (ref d) => StateRpc.Read(ref d, model));
        await FuzzAsync(book, new OutcomeRpc(default, id), OutcomeRpc.Read);
        await FuzzAsync(book, new EventsRpc(default, stream, null, ReadDirection.Forwards, 10), EventsRpc.Read);
        await FuzzAsync(book, new FeedRpc(default, default, 10), FeedRpc.Read);
        await FuzzAsync(book, new FeedRpc(default, default, 10) { Filter = RangeFilter.OfPrefix("wallet/", "test.opened") }, FeedRpc.Read);
        await FuzzAsync(book, new StreamsRpc(default, "", default), StreamsRpc.Read);
        await FuzzAsync(book, new StatusQuery(default), StatusQuery.Read);
        await FuzzAsync(book, new SubscriptionRpc(default, "name", new RecordChange("{}"u8.ToArray(), null)),
            SubscriptionRpc.Read);
        await FuzzAsync(book, new TransactionRpc(default), TransactionRpc.Read);
        await FuzzAsync(book, new InDoubtQuery(default, false), InDoubtQuery.Read);
        await FuzzAsync(book, new LockWaitsQuery(default), LockWaitsQuery.Read);
        await book.Send(new Change("a", -1000));
        await FuzzAsync(book, new RejectedQuery(default, 10), RejectedQuery.Read);
        await FuzzAsync(book, new RejectedQuery(default, 10) { Filter = RejectedFilter.All }, RejectedQuery.Read);
        await FuzzAsync(book, new RangeRpc(default), RangeRpc.Read);
        await FuzzAsync(book, new NamingRpc(default), NamingRpc.Read);
    }

    [Fact]
    public async Task Damaged_probe_condition_or_history_gets_a_named_error()
    {
        await using var book = await Books.OpenAsync(options: o => o.Partitions = 1);
        var (id, model) = (Books.NewId(), book.Client.Models.Now);
        await book.SendAsync(new Open("a", 100), id);
        var (stream, options) = (StreamId.For("wallet", "a"), new CommandOptions { ExpectedVersion = VersionConditions.OneOf([1, 5]) });
        var conditional = new SentCommand<Change>(model.Command<Change>(), new Change("a", 1)).Request(Books.NewId(), options, null);
        var probe = new RetryProbe(stream, id, CommandOptions.None, 0, nameof(Open), requiresTenant: true);
        await FuzzAsync(book, new WriteRpc(default, conditional, model), (ref d) => WriteRpc.Read(ref d, model));
        await FuzzAsync(book, new WriteRpc(default, probe, model), (ref d) => WriteRpc.Read(ref d, model));
        await FuzzAsync(book, new HistoryRpc(default, stream, 1, 1), HistoryRpc.Read);
        await FuzzRequestAsync(new WriteRpc(default, conditional, model).Introduction()!, IntroductionRpc.Read);
    }

    [Fact]
    public async Task Damaged_request_or_response_about_dead_letters_gets_a_named_error()
    {
        await using var book = await Books.OpenAsync(options: o => o.Partitions = 1);
        await book.Send(new Open("a", 100));
        var opened = await book.Streams.ReadAsync(StreamId.For("wallet", "a")).FirstAsync();
        await book.LocalLetters.AddAsync("mail", opened, 1, new TimeoutException(), default);
        await FuzzAsync(book, new DeadLettersQuery(default, "mail"), DeadLettersQuery.Read);
        await FuzzAsync(book, new DropLetterQuery(new(default, "mail", opened.Stream, opened.Version)), DropLetterQuery.Read);
        await book.LocalLetters.AddAsync("subscription-mail", opened, 1, new TimeoutException(), default);
        await FuzzAsync(book, new ParkedLettersQuery(default, "mail"), ParkedLettersQuery.Read);
        await FuzzAsync(book, new ParkedLetterQuery(new(default, "mail", opened.Stream, opened.Version)), ParkedLetterQuery.Read);
        await FuzzAsync(book, new DropParkedQuery(new(default, "mail", opened.Stream, opened.Version)), DropParkedQuery.Read);
    }

    [Fact]
    public async Task Damaged_request_with_a_ticket_gets_a_named_error()
    {
        await using var book = await Books.OpenAsync(options: o => o.Partitions = 1);
        await book.Send(new Open("a", 100));
        var question = new HistoryRpc(default, StreamId.For("wallet", "a"), 1, 1);
        await new Fuzzer(Tier.Size(300, 20_000)) { Errors = [.. Enum.GetValues<ErrorCode>().Except([ErrorCode.StoreFailed])] }.RunAsync(
            [RpcFrame.Of(question, book.Node.Book, Guid.Empty)], async frame =>
            {
                var response = await book.Node.AnswerAsync(frame);
                var decoder = new RecordDecoder(response);
                if (MessageBodies.ReadError(ref decoder) is { } error)
                    throw error;
            });
    }

    [Fact]
    public async Task Request_for_a_partition_that_the_book_lacks_gets_the_error_of_a_local_call()
    {
        await using var book = await Books.OpenAsync(options: o => o.Partitions = 1);
        var decoder = new RecordDecoder(await book.Node.AnswerAsync(RpcFrame.Of(new RangeRpc(new(1)), book.Node.Book)));
        Assert.Equal(ErrorCode.InvalidArgument, MessageBodies.ReadError(ref decoder)?.Code);
    }

    [Fact]
    public async Task Damaged_copies_of_tagged_events_get_a_named_error()
    {
        await using var book = await Books.OpenAsync(options: o => o.Partitions = 1);
        await book.Send(new Open("a", 100));
        var own = await book.Streams.ReadAsync(StreamId.For("wallet", "a")).FirstAsync();
        using var encoder = new RecordEncoder();
        encoder.WriteVarint(1);
        encoder.WriteVarint(1);
        encoder.WriteText("wallet/b");
        SentEvent.Write(encoder, own);
        var batch = TagCopies.Batch(default, new JournalOffset(1), [own]);
        await _fuzzer.RunAsync([encoder.WrittenSpan.ToArray()], bytes =>
        {
            var decoder = new RecordDecoder(bytes);
            SentCopies.Read(ref decoder, default, batch);
        });
    }

    private async Task FuzzRequestAsync(RpcRequest question, Reader read)
    {
        using var encoder = new RecordEncoder();
        question.Write(encoder);
        await _fuzzer.RunAsync([encoder.WrittenSpan.ToArray()], bytes =>
        {
            var decoder = new RecordDecoder(bytes);
            read(ref decoder);
        });
    }

    private async Task FuzzAsync<T>(Book book, RpcRequest<T> question, Reader read)
    {
        await FuzzRequestAsync(question, read);
        var response = await book.Node.AnswerAsync(RpcFrame.Of(question, book.Node.Book));
        await _fuzzer.RunAsync([WithoutError(response)], bytes =>
        {
            var decoder = new RecordDecoder(bytes);
            question.ReadResponse(ref decoder);
        });
    }

    private static byte[] WithoutError(byte[] response)
    {
        var decoder = new RecordDecoder(response);
        Assert.Null(MessageBodies.ReadError(ref decoder));
        return response[decoder.Position..];
    }
}
