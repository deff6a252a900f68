using Daybook.Core.Features;

namespace Daybook.Hosting.Tests.Consumers;

[Integration]
public sealed class RetiredSubscriptionTests
{
    [Fact]
    public async Task Retention_waits_for_a_stopped_subscription_until_it_is_retired()
    {
        await using var bed = await ConsumerBed.StartAsync(
            "subscription", book => book.WithRetention(r => r.Category<Note>(Retention.Last(1))));
        foreach (var text in (string[])[Witness.Hold, "old", "new"])
            await bed.WriteAsync(text);
        await bed.HeldAsync();
        await bed.RestartAsync();
        await bed.HeldAsync();
        await bed.StopConsumerAsync();

        await bed.Book.Expiry!.WorkAsync(rests: false, default);
        Assert.Equal(3, await bed.Book.Streams.ReadAllAsync().CountAsync());
        Assert.Contains("retire", string.Concat(bed.Log.Lines), StringComparison.Ordinal);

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
