using Daybook.Memory;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Engine;

/// <summary>A command is recorded, and the store fails to read its record.</summary>
public sealed class UnreadableOutcomeTests
{
    private const string Cause = "The disk failed.";
    private readonly FaultyLedgerStore _ledgers = new(new MemoryLedgerStore());
    private readonly CommandId _id = Books.NewId();

    public static TheoryData<bool, ErrorCode?> Failures => new()
    {
        { false, null }, { false, ErrorCode.StoreFailed }, { false, ErrorCode.Corrupted }, { false, ErrorCode.Unavailable },
        { true, null }, { true, ErrorCode.Corrupted },
    };

    [Theory]
    [MemberData(nameof(Failures))]
    public async Task J5_retry_of_a_command_is_in_doubt_until_the_record_can_be_read(bool isRemote, ErrorCode? failure)
    {
        await using var book = await OpenAsync();
        var client = ClientOf(book, isRemote);
        await ExpectInDoubtAsync(() => client.SendAsync(new Open("a", 100), _id, null, default), failure);
    }

    [Theory]
    [MemberData(nameof(Failures))]
    public async Task J5_retry_of_an_append_is_in_doubt_until_the_record_can_be_read(bool isRemote, ErrorCode? failure)
    {
        await using var book = await OpenAsync();
        var streams = ClientOf(book, isRemote).Streams;
        EventData[] events = [new("note", new byte[1])];
        await ExpectInDoubtAsync(() => streams.AppendAsync(new StreamId("raw/1"), ExpectedVersion.Any, events, _id), failure);
    }

    [Theory]
    [MemberData(nameof(Failures))]
    public async Task J5_asking_for_the_outcome_fails_as_transient_until_the_record_can_be_read(bool isRemote, ErrorCode? failure)
    {
        await using var book = await OpenAsync();
        var client = ClientOf(book, isRemote);
        var first = await book.SendAsync(new Open("a", 100), _id);
        FailReads(failure);
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await client.OutcomeOfAsync(_id, null, default));
        Assert.True(error.IsTransient);
        Assert.Contains(Cause, error.Message, StringComparison.Ordinal);
        _ledgers.ThrowFromReads = null;
        Assert.Equal(first, await client.OutcomeOfAsync(_id, null, default));
    }

    private static BookClient ClientOf(Book book, bool isRemote) => isRemote ? LoopbackNetwork.ClientOf(book) : book.Client;

    private async Task ExpectInDoubtAsync(Func<ValueTask<Outcome>> send, ErrorCode? failure)
    {
        var first = Assert.IsType<Outcome.Accepted>(await send());
        FailReads(failure);
        Assert.Contains(Cause, Assert.IsType<Outcome.InDoubt>(await send()).Cause, StringComparison.Ordinal);
        _ledgers.ThrowFromReads = null;
        Assert.Equal(first, await send());
    }

    private void FailReads(ErrorCode? failure) =>
        _ledgers.ThrowFromReads = _ => failure is { } code ? new DaybookException(code, Cause) : new IOException(Cause);

    /// <summary>A remote client repeats its request until the timeout, so that is short.</summary>
    private ValueTask<Book> OpenAsync() => Books.OpenAsync(_ledgers, options: o => o.RequestTimeout = TimeSpan.FromMilliseconds(100));
}
