namespace Daybook.Core.Tests.Subscriptions;

/// <summary>Replays of parked events that are dead letters, and subscribers in a process that owns no partition.</summary>
public sealed class ParkedReplayTests
{
    [Fact]
    public void Event_that_was_parked_again_can_be_replayed_with_the_first_description() => SharedBook.Run(async shared =>
    {
        var mailer = new Mailer(shared.Owner, Park);
        var parked = Assert.Single(await ParkAsync(shared, mailer, 1));

        for (var replays = 1; replays <= 3; replays++)
        {
            await shared.Owner.Streams.ReplayAsync(parked);
            await shared.UntilAsync(() => mailer.Count > replays, $"replay {replays} was delivered", seconds: 60);
            Assert.False(Assert.Single(await shared.Owner.Streams.ParkedAsync("mails")).IsReplaying);
        }
        await mailer.StopAsync();
    }, seeds: 3);

    [Fact]
    public void Handled_events_stay_handled_while_no_owner_marks_their_letters() => SharedBook.Run(async shared =>
    {
        const int Events = 120;
        var mailer = new Mailer(shared.Owner, Park);
        var parked = await ParkAsync(shared, mailer, Events);
        await mailer.StopAsync();
        await using var standby = shared.StandBy().Book;
        mailer = new Mailer(standby, _ => Task.CompletedTask);

        foreach (var (i, one) in parked.Index())
        {
            await shared.Owner.Streams.ReplayAsync(one);
            if (i % 10 == 9)
                await shared.UntilAsync(() => mailer.Count > i, "they were handled");
        }
        await shared.WaitAsync(2);

        Assert.Empty(await shared.Owner.Streams.ParkedAsync("mails"));
        await mailer.StopAsync();
    }, seeds: 1);

    [Fact]
    public void Subscriber_on_a_standby_parks_more_events_than_the_record_holds() => SharedBook.Run(async shared =>
    {
        const int Events = 160;
        await using var standby = shared.StandBy().Book;
        Mailer[] mailers = [new(shared.Owner, ParkAtLength), new(standby, ParkAtLength)];
        await shared.WaitAsync(10);
        await shared.FillAsync(Events);
        await shared.WaitAsync(30);

        Assert.All(mailers, mailer => Assert.NotEmpty(mailer.Partitions));
        Assert.Equal(Events, (await shared.Owner.Streams.ParkedAsync("mails")).Count);
        foreach (var mailer in mailers)
            await mailer.StopAsync();

        static Task ParkAtLength(DeliveredEvent next)
        {
            next.Park(new string('ä', 200));
            return Task.CompletedTask;
        }
    }, seeds: 1);

    [Fact]
    public void Standby_does_not_replay_an_event_that_has_been_handled() => SharedBook.Run(async shared =>
    {
        const int Events = 64;
        var mailer = new Mailer(shared.Owner, Park);
        var parked = await ParkAsync(shared, mailer, Events);
        await mailer.StopAsync();
        mailer = new Mailer(shared.Owner, _ => Task.CompletedTask);
        await using var standby = shared.StandBy().Book;

        for (var round = 0; round < 2; round++)
        {
            await standby.Streams.ReplayAsync(parked[0]);
            await shared.WaitAsync(5);
        }

        Assert.Equal(1, mailer.Count);
        await mailer.StopAsync();
    }, seeds: 1);

    private static async Task<IReadOnlyList<ParkedEvent>> ParkAsync(SharedBook shared, Mailer mailer, int events)
    {
        await shared.FillAsync(events);
        await shared.UntilAsync(() => mailer.Count == events, "all were parked");
        await shared.WaitAsync(1);
        return await shared.Owner.Streams.ParkedAsync("mails");
    }

    private static Task Park(DeliveredEvent next)
    {
        next.Park("No address.");
        return Task.CompletedTask;
    }
}
