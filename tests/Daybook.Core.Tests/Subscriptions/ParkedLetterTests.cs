namespace Daybook.Core.Tests.Subscriptions;

/// <summary>Parked events are kept as dead letters.</summary>
public sealed class ParkedLetterTests
{
    [Fact]
    public void More_events_are_parked_and_replayed_than_the_record_holds() => SharedBook.Run(async shared =>
    {
        const int Events = 600;
        var (reason, seen) = (new string('a', 200), new List<Position>());
        var mailer = new Mailer(shared.Owner, next =>
        {
            if (reason is not null)
                next.Park(reason);
            else
                seen.Add(next.Recorded.Position);
            return Task.CompletedTask;
        });
        await shared.FillAsync(Events);
        await shared.UntilAsync(() => mailer.Count == Events, "all were parked");
        await shared.WaitAsync(1);
        var parked = await shared.Owner.Streams.ParkedAsync("mails");
        Assert.Equal(Events, parked.Count);
        Assert.Empty(await shared.Owner.DeadLetters.ListAsync());

        reason = null;
        foreach (var one in parked)
            await shared.Owner.Streams.ReplayAsync(one);
        await shared.UntilAsync(() => seen.Count == Events, "all were handled");
        await shared.WaitAsync(2);
        await shared.Owner.Streams.ReplayAsync(parked[0]);
        await shared.WaitAsync(2);

        Assert.Empty(await shared.Owner.Streams.ParkedAsync("mails"));
        Assert.Equal(parked.Select(one => one.Position).ToHashSet(), [.. seen]);
        Assert.Equal(Events, seen.Count);
        await mailer.StopAsync();
    }, seeds: 1);

    [Fact]
    public void Replay_without_room_fails_and_a_standby_can_drop() => SharedBook.Run(async shared =>
    {
        var mailer = new Mailer(shared.Owner, Park(new string('ä', 200)));
        await shared.FillAsync(60);
        await shared.UntilAsync(() => mailer.Count == 60, "all were parked");
        await mailer.StopAsync();
        var parked = await shared.Owner.Streams.ParkedAsync("mails");

        var error = await Assert.ThrowsAsync<DaybookException>(async () =>
        {
            foreach (var one in parked)
                await shared.Owner.Streams.ReplayAsync(one);
        });

        Assert.Equal(ErrorCode.Overloaded, error.Code);
        Assert.Equal(60, (await shared.Owner.Streams.ParkedAsync("mails")).Count);
        await using var standby = shared.StandBy().Book;
        foreach (var one in parked)
            await standby.Streams.DropAsync(one);
        Assert.Empty(await shared.Owner.Streams.ParkedAsync("mails"));
    }, seeds: 1);

    private static Func<DeliveredEvent, Task> Park(string reason) => next =>
    {
        next.Park(reason);
        return Task.CompletedTask;
    };
}
