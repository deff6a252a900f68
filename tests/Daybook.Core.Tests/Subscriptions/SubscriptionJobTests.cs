namespace Daybook.Core.Tests.Subscriptions;

/// <summary>What the supervisor knows about a subscription.</summary>
public sealed class SubscriptionJobTests
{
    [Fact]
    public void Parked_event_is_reported_without_a_subscriber_and_after_a_takeover_until_it_is_dropped() => SharedBook.Run(async shared =>
    {
        var mailer = new Mailer(shared.Owner, Park);
        await shared.FillAsync(1);
        await ExpectParkedAsync(shared, shared.Owner);
        await mailer.StopAsync();

        await using var next = shared.StandBy().Book;
        await shared.Owner.DisposeAsync();

        await ExpectParkedAsync(shared, next);
        await next.Streams.DropAsync(Assert.Single(await next.Streams.ParkedAsync("mails")));
        await next.Jobs.SettledAsync();
        Assert.DoesNotContain(next.Jobs.Status(), job => job.IsStuck);
    }, seeds: 2);

    [Fact]
    public void Standby_reports_the_events_that_it_has_parked() => SharedBook.Run(async shared =>
    {
        await using var standby = shared.StandBy().Book;
        var mailer = new Mailer(standby, Park);
        await shared.FillAsync(1);

        await ExpectParkedAsync(shared, standby);
        await mailer.StopAsync();
    }, seeds: 1);

    [Fact]
    public void Loop_that_hangs_is_stuck_and_its_jobs_end_with_it() => SharedBook.Run(async shared =>
    {
        var mailer = new Mailer(shared.Owner, _ => shared.WaitAsync(100));
        await shared.FillAsync(1);
        await shared.WaitAsync(70);

        var stuck = Assert.Single(shared.Owner.Jobs.Status(), job => job.IsStuck);
        Assert.Equal(("subscription-events", "mails"), (stuck.Name, stuck.Instance));
        await shared.Owner.Jobs.IdleAsync();
        await mailer.StopAsync();
        Assert.DoesNotContain(shared.Owner.Jobs.Status(), job => job.Instance == "mails");
    }, seeds: 2);

    [Fact]
    public void Subscription_that_cannot_read_is_stuck_until_it_can() => SharedBook.Run(async shared =>
    {
        shared.FailsReads = true;
        await using var standby = shared.StandBy().Book;
        var mailer = new Mailer(standby, _ => Task.CompletedTask);
        await shared.WaitAsync(5);
        await shared.FillAsync(1);

        await shared.WaitAsync(150);
        Assert.Contains(standby.Jobs.Status(), job => job is { IsStuck: true, Instance: "mails" });

        shared.FailsReads = false;
        await shared.UntilAsync(() => mailer.Count == 1 && !standby.Jobs.Status().Any(job => job.IsStuck), "it has caught up");
        await mailer.StopAsync();
    }, seeds: 1);

    [Fact]
    public void Partitions_that_wait_for_their_turn_in_a_slow_loop_are_not_stuck() => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(20);
        var mailer = new Mailer(shared.Owner, _ => shared.WaitAsync(25));

        for (; mailer.Count < 10; await shared.WaitAsync(5))
            Assert.DoesNotContain(shared.Owner.Jobs.Status(), job => job.IsStuck);
        await mailer.StopAsync();
    }, seeds: 1);

    private static async Task ExpectParkedAsync(SharedBook shared, Book book)
    {
        await shared.WaitAsync(120);
        var stuck = Assert.Single(book.Jobs.Status(), job => job.IsStuck);
        Assert.StartsWith("Parked events: 1 of subscription 'mails'.", stuck.Reason, StringComparison.Ordinal);
    }

    private static Task Park(DeliveredEvent next)
    {
        next.Park("no address");
        return Task.CompletedTask;
    }
}
