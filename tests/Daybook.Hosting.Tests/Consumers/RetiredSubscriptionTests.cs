using Daybook.Core.Features;

namespace Daybook.Hosting.Tests.Consumers;

[Integration]
public sealed class RetiredSubscriptionTests
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task Stopped_subscription_is_reported_or_waited_for_until_it_is_retired(bool waits)
    {
        await using var bed = await ConsumerBed.StartAsync("subscription",
            book => book.WithRetention(r => (waits ? r.WaitForSubscriptions() : r).Category<Note>(Retention.Last(1))));
        foreach (var text in (string[])[Witness.Hold, "old", "new"])
            await bed.WriteAsync(text);
        await bed.HeldAsync();
        await bed.RestartAsync();
        await bed.HeldAsync();
        await bed.StopConsumerAsync();

        await bed.Book.Expiry!.WorkAsync(rests: false, default);
        Assert.Equal(waits ? 3 : 1, await bed.Book.Streams.ReadAllAsync().CountAsync());
        Assert.Contains("retire", waits ? string.Concat(bed.Log.Lines) : await bed.ProblemsAsync(), StringComparison.Ordinal);

        await bed.Book.Admin.RetireSubscriptionAsync(Subject.Own);
        Assert.Empty(await bed.ProblemsAsync(120));
        await bed.Book.Expiry!.WorkAsync(rests: false, default);
        Assert.Equal(1, await bed.Book.Streams.ReadAllAsync().CountAsync());
    }

    [Fact]
    public async Task Only_a_known_and_stopped_subscription_is_retired_and_nothing_of_it_remains()
    {
        await using var bed = await ConsumerBed.StartAsync("subscription");
        await bed.WriteAsync(Witness.Poison);
        await bed.WriteAsync("after");
        await bed.SeenAsync("after");
        await bed.Book.Streams.SubscribeAsync($"{Subject.Own}2").FirstAsync();
        Assert.Equal(ErrorCode.UnknownType, (await RefusalAsync("../subjec")).Code);
        Assert.Equal(ErrorCode.InvalidArgument, (await RefusalAsync(Subject.Own)).Code);

        await bed.StopConsumerAsync();
        await bed.Book.Admin.RetireSubscriptionAsync(Subject.Own);

        var records = bed.Book.Storage.Value!.Coordinator;
        Assert.Equal([$"subscriptions/{Subject.Own}2"], await records.ListAsync("subscriptions"));
        Assert.Empty(await records.ListAsync("dead-letters"));

        Task<DaybookException> RefusalAsync(string name) =>
            Assert.ThrowsAsync<DaybookException>(async () => await bed.Book.Admin.RetireSubscriptionAsync(name));
    }
}
