using Daybook.Servers;

namespace Daybook.Core.Tests.Expiry;

/// <summary>Events are about to be deleted, or were, and somebody has not read them.</summary>
[Slow]
public sealed class UnreadEventTests : IAsyncLifetime
{
    private static readonly EventFilter s_meters = new() { Category = "meter" };

    private readonly MeteredBook _book = new();

    public Task InitializeAsync() => _book.OpenAsync();

    public Task DisposeAsync() => _book.DisposeAsync().AsTask();

    [Fact]
    public async Task Retention_waits_until_a_subscription_has_read_the_events()
    {
        await _book.FillAsync(2);
        await _book.Book.Streams.SubscribeAsync("billing", s_meters).FirstAsync();
        await ExpireAsync();
        Assert.Equal(4, await _book.CountAsync("meter/m1"));

        using var stop = new CancellationTokenSource();
        var seen = 0;
        var reading = _book.Book.Streams.SubscribeAsync("billing", s_meters).Select(each => each.Recorded)
            .CountAsync(_ => Interlocked.Increment(ref seen) > 0, stop.Token).AsTask();
        await _book.FillAsync(1); // its later events show that it has passed the closed ledgers
        await Wait.UntilAsync(() => seen == 6 * MeteredBook.Each, "it has caught up");
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        await _book.RollAsync();
        await _book.ExpireAsync();

        Assert.Equal(2, await _book.CountAsync("meter/m1"));
    }

    [Fact]
    public async Task Truncation_waits_only_for_a_subscription_that_has_not_passed_the_cut()
    {
        await _book.FillAsync(1);
        await _book.Book.Streams.SubscribeAsync("early").FirstAsync();
        await _book.FillAsync(150);
        await _book.RollAsync();
        await _book.FillAsync(150);
        var head = await _book.Book.Streams.HeadAsync();
        await _book.FillAsync(1);
        await _book.Book.Streams.SubscribeAsync("late", from: head).FirstAsync();

        var refusal = await Assert.ThrowsAsync<DaybookException>(TruncateAsync);
        await _book.Book.Admin.RetireSubscriptionAsync("early");

        Assert.Contains("daybook subscriptions retire early", refusal.Message, StringComparison.Ordinal);
        Assert.True(await TruncateAsync() > default(JournalOffset));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Reader_with_a_position_fails_if_an_event_that_it_selects_may_have_expired(bool isClient)
    {
        var position = await _book.Book.Streams.HeadAsync();
        await _book.FillAsync(1);
        await ExpireAsync();
        var streams = isClient ? LoopbackNetwork.ClientOf(_book.Book).Streams : _book.Book.Streams;

        foreach (var filter in (EventFilter?[])[null, s_meters])
        {
            var gone = await Assert.ThrowsAsync<DaybookException>(() => streams.ReadAllAsync(position, filter).CountAsync().AsTask());
            Assert.Equal((ErrorCode.Truncated, true), (gone.Code, gone.Message.Contains("SkipsExpired", StringComparison.Ordinal)));
        }
        Assert.Equal(2 * MeteredBook.Each, await streams.ReadAllAsync(position, new() { Category = "bill" }).CountAsync());
        Assert.Equal(2 * MeteredBook.Each, await streams.ReadAllAsync(position, new() { SkipsExpired = true }).CountAsync());
        Assert.Equal(2 * MeteredBook.Each, await streams.ReadAllAsync().CountAsync());
    }

    private Task<JournalOffset> TruncateAsync() => _book.Book.Admin.TruncateAsync(default, _book.Book.Partitions[0].Head!.Value).AsTask();

    private async Task ExpireAsync()
    {
        await _book.RollAsync();
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
    }
}
