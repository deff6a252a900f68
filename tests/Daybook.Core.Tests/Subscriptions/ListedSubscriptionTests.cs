using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Subscriptions;

public sealed class ListedSubscriptionTests
{
    [Fact]
    public void Hanging_loop_is_the_problem_of_its_own_subscription_only() => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(1);
        await using var loop = shared.Owner.Streams.SubscribeAsync("mails").GetAsyncEnumerator();
        await loop.MoveNextAsync();
        await shared.WaitAsync(90);

        var problems = shared.Owner.Engine.Consumers.SubscriptionProblems();

        Assert.Contains("loop", problems["mails"].First(), StringComparison.Ordinal);
        Assert.Single(problems);
    }, seeds: 1);

    [Theory, InlineData(false), InlineData(true)]
    public async Task Tenant_waits_for_and_retires_its_own_subscription_under_a_stopped_clock(bool isAmbient)
    {
        await using var book = await new DaybookBuilder().UseMemory().OpenAsync(time: new ManualTime());
        var north = book.ForTenant("north");
        var outcome = await north.Streams.AppendAsync(
            new StreamId("log/a"), ExpectedVersion.Any, new[] { new EventData("noted", "{}"u8.ToArray()) }, CommandId.From("north", "a"));
        await book.Streams.SubscribeAsync("mails").FirstAsync();
        await north.Streams.SubscribeAsync("mails").FirstAsync();
        using var stop = new CancellationTokenSource();
        var loop = north.Streams.SubscribeAsync("mails").Select(each => each.Recorded).CountAsync(stop.Token).AsTask();

        using (book.EnterTenant("north"))
            await book.Projections.WaitForAsync("subscription:mails", outcome).AsTask().WaitAsync(TimeSpan.FromMinutes(2));
        await Assert.ThrowsAsync<DaybookException>(async () => await north.Admin.RetireSubscriptionAsync("mails"));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop);
        using (isAmbient ? book.EnterTenant("north") : null)
            await (isAmbient ? book.Admin : north.Admin).RetireSubscriptionAsync("mails");

        Assert.Equal(["mails"], (await book.Engine.Consumers.SubscriptionsAsync(default)).Select(each => each.Name));
    }

    [Fact]
    public void Client_lists_subscriptions_with_the_lag_in_their_own_partitions() => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(20);
        await shared.Owner.Streams.SubscribeAsync("mails", new EventFilter { Partition = new PartitionId(1) }).FirstAsync();

        var rows = await LoopbackNetwork.ClientOf(shared.Owner).Partitions.QueryAsync(new SubscriptionsQuery(default, [5, 7, 9]), default);

        Assert.Equal([new SubscriptionRow("mails", 0, 7, 0, null)], rows);
    }, seeds: 1);
}
