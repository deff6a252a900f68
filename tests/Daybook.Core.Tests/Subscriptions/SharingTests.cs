using Daybook.Core.Tests.Reading;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>How the subscribers of one name share the partitions while they come, go, die and hang.</summary>
public sealed class SharingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Two_subscribers_share_the_partitions_and_each_event_goes_to_one(bool isOneBook) => SharedBook.Run(async shared =>
    {
        var (other, _) = isOneBook ? (shared.Owner, null!) : shared.StandBy();
        var seen = new Seen();
        Mailer[] mailers = [Start(shared.Owner, seen), Start(other, seen)];
        await shared.WaitAsync(5);
        await shared.FillAsync(200);
        await shared.UntilAsync(() => seen.Count == 200, "every event was handled");
        Assert.All(mailers, mailer => Assert.Equal(SharedBook.Partitions / 2, mailer.Partitions.Count));
        Assert.Empty(mailers[0].Partitions.Intersect(mailers[1].Partitions));
        foreach (var mailer in mailers)
            await mailer.StopAsync();
        await other.DisposeAsync();
    });

    /// <summary>None of them dies, so nothing is repeated.</summary>
    [Fact]
    public void J1_subscribers_that_come_and_go_handle_each_event_once_and_in_order() => SharedBook.Run(async shared =>
    {
        const int Rounds = 20, Each = 40;
        var (seen, mailers) = (new Seen(), new List<Mailer>());
        for (var round = 0; round < Rounds; round++)
        {
            if (shared.Random.Next(3) > 0 || mailers.Count == 0)
            {
                mailers.Add(new Mailer(shared.Owner, async next =>
                {
                    seen.Add(next.Recorded);
                    await shared.WaitAsync(shared.Random.NextDouble() / 5);
                }));
            }
            else
            {
                var leaving = mailers[shared.Random.Next(mailers.Count)];
                mailers.Remove(leaving);
                await leaving.StopAsync();
            }
            await shared.FillAsync(Each);
            await shared.WaitAsync(shared.Random.Next(4));
        }
        if (mailers.Count == 0)
            mailers.Add(Start(shared.Owner, seen));
        await shared.UntilAsync(() => seen.Count == Rounds * Each, "every event was handled");
        await Task.WhenAll(mailers.Select(mailer => mailer.StopAsync()));
    }, seeds: Tier.Size(5, soak: 50));

    [Fact]
    public void F4_partitions_of_a_dead_subscriber_move_within_a_session_and_repeat_its_last_events_only() => SharedBook.Run(async shared =>
    {
        var (dead, records) = shared.StandBy();
        var (handled, isDead, again) = (new HashSet<Position>(), false, new List<Position>());
        Func<DeliveredEvent, Task> handle = next =>
        {
            if (!handled.Add(next.Recorded.Position))
                again.Add(next.Recorded.Position);
            return Task.CompletedTask;
        };
        var dying = new Mailer(dead, next => isDead ? throw new InvalidOperationException("The dead handle nothing.") : handle(next));
        var living = new Mailer(shared.Owner, handle);
        await shared.WaitAsync(5);
        await shared.FillAsync(100);
        await shared.UntilAsync(() => handled.Count == 100, "every event was handled");
        await shared.WaitAsync(2); // and saved
        records.BeforeUpdate = _ => throw new DaybookException(ErrorCode.Unavailable, "The process is cut off.");
        await shared.FillAsync(20);
        await shared.UntilAsync(() => handled.Count == 120, "the dying one handled its last");
        await shared.WaitAsync(10);
        isDead = true;
        await shared.FillAsync(100);
        await shared.UntilAsync(() => handled.Count == 220, "the partitions moved", seconds: 5);
        Assert.InRange(again.Count, 1, 20);
        await living.StopAsync();
        await dying.StopAsync();
        await dead.DisposeAsync();
    });

    [Fact]
    public void Subscriber_that_hangs_loses_its_partitions_and_shares_them_again_when_it_comes_back() => SharedBook.Run(async shared =>
    {
        var (seen, hang) = (new HashSet<Position>(), new TaskCompletionSource());
        var hanging = new Mailer(shared.Owner, _ => hang.Task);
        await shared.FillAsync(100);
        await shared.UntilAsync(() => hanging.Count == 1, "it has an event");
        var other = new Mailer(shared.Owner, next =>
        {
            seen.Add(next.Recorded.Position);
            return Task.CompletedTask;
        });
        await shared.WaitAsync(60);
        Assert.Equal(SharedBook.Partitions / 2, other.Partitions.Count);
        await shared.UntilAsync(() => seen.Count == 100, "the other has its events, too");
        hang.SetResult();
        await shared.WaitAsync(5);
        var before = hanging.Count;
        await shared.FillAsync(100);
        await shared.UntilAsync(() => seen.Count + hanging.Count - before == 200, "both go on");
        Assert.True(hanging.Count > before + 10);
        await hanging.StopAsync();
        await other.StopAsync();
    });

    [Fact]
    public void Another_filter_is_refused() => SharedBook.Run(async shared =>
    {
        var mails = new EventFilter { Category = "order", Types = ["b", "a"] };
        var first = new Mailer(shared.Owner, _ => Task.CompletedTask, mails);
        await shared.WaitAsync(1);
        var same = new Mailer(shared.Owner, _ => Task.CompletedTask, mails with { Types = ["a", "b"] });
        await shared.WaitAsync(1);
        await first.StopAsync();
        await same.StopAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(
            () => shared.Owner.Streams.SubscribeAsync("mails", mails with { Types = null }).FirstAsync().AsTask());
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("'mails' was created for streams 'order/…', types 'a', 'b', not for streams 'order/…'", refused.Message,
            StringComparison.Ordinal);
    }, seeds: 1);

    [Theory]
    [InlineData("")]
    [InlineData("a/b")]
    [InlineData("a b")]
    public void J10_name_that_cannot_be_kept_is_refused(string name) => SharedBook.Run(async shared =>
    {
        var error = await Assert.ThrowsAsync<DaybookException>(() => shared.Owner.Streams.SubscribeAsync(name).FirstAsync().AsTask());
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
    }, seeds: 1);

    [Fact]
    public void J10_position_that_cannot_be_read_from_makes_no_subscription() => SharedBook.Run(async shared =>
    {
        var other = BookPosition.Parse("6f1c2d3e0000400080000123456789ab-0-0-0-0");
        var error = await Assert.ThrowsAsync<DaybookException>(
            () => shared.Owner.Streams.SubscribeAsync("mails", from: other).FirstAsync().AsTask());
        Assert.Equal(ErrorCode.OtherBook, error.Code);
        await shared.FillAsync(1);
        await shared.Owner.Streams.SubscribeAsync("mails").FirstAsync();
    }, seeds: 1);

    private static Mailer Start(Book book, Seen seen) => new(book, next =>
    {
        seen.Add(next.Recorded);
        return Task.CompletedTask;
    });
}
