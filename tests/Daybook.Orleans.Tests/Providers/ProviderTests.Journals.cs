using Daybook.Servers.Debian;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>The behaviors that Orleans expects of a log-consistency provider.</summary>
public abstract partial class ProviderTests
{
    protected static TallyEvent[] Ones(int count) => [.. Enumerable.Repeat(new Added(1), count)];

    [SkippableFact(typeof(MissingToolException))]
    public async Task Raised_events_are_tentative_until_they_are_confirmed()
    {
        var tally = await TallyAsync();
        Assert.Equal(TallyView.Settled(0, 0), await tally.ViewAsync());

        Assert.Equal(new TallyView(0, 0, 5, 2), await tally.RaiseAsync([new Added(2), new Bonus(3)]));
        Assert.Equal(TallyView.Settled(5, 2), await tally.ViewAsync());
        Assert.Equal(new TallyView(5, 2, 9, 1), await tally.RaiseAsync([new Added(4)], confirms: false));

        await Wait.UntilAsync(async () => await tally.ViewAsync() == TallyView.Settled(9, 3), "the event is confirmed by itself");
        Assert.Equal(3, (await tally.ActivationAsync()).ChangedAt);
        Assert.Equal(
            ["orleans.event.v1", "tally.bonus", "orleans.event.v1"],
            (await ReadAsync(GrainStreams.LogOf(tally.GetGrainId()))).Select(e => e.Type));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Next_activation_has_the_state_and_any_range_of_the_events()
    {
        var tally = await TallyAsync();
        TallyEvent[] events = [new Added(1, "Привет, \"мир\""), new Bonus(2), new Unapplied(), new Added(4)];
        await tally.RaiseAsync(events, confirms: false);
        await tally.DeactivateAsync();

        Assert.Equal(TallyView.Settled(7, 4), await tally.ViewAsync());
        Assert.Equal(events, await tally.EventsAsync(0, 4));
        Assert.Equal(events[1..3], await tally.EventsAsync(1, 3));
        Assert.Empty(await tally.EventsAsync(4, 4));
        await Assert.ThrowsAsync<ArgumentException>(() => tally.EventsAsync(0, 5));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Concurrent_calls_lose_no_event_and_events_of_one_turn_share_an_append()
    {
        var tally = await TallyAsync();
        await tally.RaiseEachAsync(Ones(10));
        Assert.Equal(1, (await tally.ActivationAsync()).Writes);

        await Task.WhenAll(Enumerable.Range(0, 100).Select(i => tally.RaiseAsync(Ones(1), confirms: i % 2 == 0)));

        Assert.Equal(TallyView.Settled(110, 110), await tally.ViewAsync(refreshes: true));
        Assert.Equal(110, (await ReadAsync(GrainStreams.LogOf(tally.GetGrainId()))).Count);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Conditional_events_fail_after_another_writer_and_unconditional_ones_follow_it()
    {
        var tally = await TallyAsync();
        Assert.Equal([true, true], await tally.TryRaiseAsync(Ones(2)));

        await AppendBonusAsync(tally, 10);
        Assert.Equal([false, false], await tally.TryRaiseAsync(Ones(2)));
        Assert.Equal(TallyView.Settled(12, 3), await tally.ViewAsync());

        await AppendBonusAsync(tally, 100);
        await tally.RaiseAsync(Ones(1));
        Assert.Equal([new Bonus(100), new Added(1)], await tally.EventsAsync(3, 5));

        await AppendBonusAsync(tally, 1000);
        Assert.Equal(TallyView.Settled(113, 5), await tally.ViewAsync());
        Assert.Equal(TallyView.Settled(1113, 6), await tally.ViewAsync(refreshes: true));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Cleared_log_starts_again_at_version_0()
    {
        var tally = await TallyAsync();
        await tally.ClearAsync();
        await tally.RaiseAsync(Ones(GrainSilos.SnapshotEvery));

        await tally.ClearAsync(unconfirmed: new Added(50));
        Assert.Equal(TallyView.Settled(0, 0), await tally.ViewAsync());
        Assert.Equal([true], await tally.TryRaiseAsync([new Added(7)]));
        await tally.DeactivateAsync();

        Assert.Equal(TallyView.Settled(7, 1), await tally.ViewAsync());
        Assert.Equal([new Added(7)], await tally.EventsAsync(0, 1));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Activation_applies_only_the_events_after_the_last_snapshot()
    {
        var tally = await TallyAsync();
        await tally.RaiseAsync(Ones(GrainSilos.SnapshotEvery));
        await tally.RaiseAsync(Ones(3));
        await tally.DeactivateAsync();

        Assert.Equal(3, (await tally.ActivationAsync()).Applied);
        Assert.Equal(TallyView.Settled(23, 23), await tally.ViewAsync());
        Assert.Equal(23, (await tally.EventsAsync(0, 23)).Count);
    }

    private async Task AppendBonusAsync(ITallyGrain tally, int amount) => Assert.IsType<Outcome.Accepted>(
        await Silos.Book.Streams.AppendAsync(
            GrainStreams.LogOf(tally.GetGrainId()), ExpectedVersion.Any,
            new[] { new EventData("tally.bonus", BinaryData.FromObjectAsJson(new { amount })) }, new CommandId(Guid.NewGuid())));
}
