using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Remote;

public sealed class TruncatedStreamTests
{
    [Fact]
    public async Task Backward_read_from_another_process_gets_the_events_that_are_left_before_it_fails()
    {
        await using var books = await TwoProcesses.StartAsync(typeof(WalletHandlers), typeof(WalletHandlers));
        var key = TwoProcesses.KeyIn(0, "wallet");
        await books[0].Send(new Open(key, 100));
        do
            await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => books[0].Send(new Open(key, 100)).AsTask())); // rejected
        while (await books[0].TruncateAsync(default, new JournalOffset(long.MaxValue)) == default);
        await books[0].Send(new Change(key, 1));

        var stream = StreamId.For("wallet", key);
        await using var events = books[1].Streams.ReadAsync(stream, null, ReadDirection.Backwards).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());
        Assert.Equal(2, events.Current.Version.Value);
        Assert.Equal(ErrorCode.Truncated, (await Assert.ThrowsAsync<DaybookException>(async () => await events.MoveNextAsync())).Code);
    }
}
