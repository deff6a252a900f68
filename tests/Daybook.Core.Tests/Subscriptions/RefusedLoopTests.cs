using Daybook.Core.Log;
using Daybook.Core.Tests.Reading;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>Loops that would lose events, or get them twice.</summary>
public sealed class RefusedLoopTests
{
    [Theory, InlineData("chunks"), InlineData("selected chunks"), InlineData("list")]
    public void Loop_that_reads_ahead_is_refused_before_an_event_is_acknowledged(string way) => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(3);
        var events = shared.Owner.Streams.SubscribeAsync("mails");

        var refusal = await Assert.ThrowsAsync<DaybookException>(() => way switch
        {
            "chunks" => events.Chunk(2).FirstAsync().AsTask(),
            "selected chunks" => events.Select(each => each.Recorded).Chunk(2).FirstAsync().AsTask(),
            _ => events.Take(2).ToListAsync().AsTask(),
        });

        Assert.Contains("run several loops under one name", refusal.Message, StringComparison.Ordinal);
        var again = await events.Select(each => (each.Recorded.Stream, each.Attempt)).Take(3).ToListAsync();
        Assert.Equal((3, 1), (again.Distinct().Count(), again.Max(each => each.Attempt)));
    }, seeds: 1);

    [Fact]
    public async Task Parallel_loop_is_refused_and_loops_that_run_in_parallel_are_not()
    {
        await using var book = await new DaybookBuilder().UseMemory().OpenAsync();
        await ReadingBed.AppendAsync(book, "log/1");
        var events = book.Streams.SubscribeAsync("mails").Select(each => each.Recorded).Take(1);

        var refusal = await Assert.ThrowsAsync<DaybookException>(() => Parallel.ForEachAsync(events, (_, _) => default));
        await Parallel.ForAsync(0, 1, async (_, token) => Assert.Equal("log/1", (await events.FirstAsync(token)).Stream.Value));

        Assert.Contains("Parallel.ForEachAsync", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void New_name_needs_a_start_while_an_idle_one_has_its_filter(bool isClient) => SharedBook.Run(async shared =>
    {
        var streams = isClient ? LoopbackNetwork.ClientOf(shared.Owner).Streams : shared.Owner.Streams;
        await shared.FillAsync(3);
        var read = await streams.SubscribeAsync("mails").Select(each => each.Recorded.Stream).Take(3).ToListAsync();

        var refusal = await Assert.ThrowsAsync<DaybookException>(() => streams.SubscribeAsync("post").FirstAsync().AsTask());

        Assert.Matches("'post' is new, and 'mails' has the same filter.*BookPosition.Beginning", refusal.Message);
        Assert.Equal(read[0], (await streams.SubscribeAsync("post", from: BookPosition.Beginning).FirstAsync()).Recorded.Stream);
        Assert.Equal(read[0], (await streams.SubscribeAsync("logs", new() { Category = "log" }).FirstAsync()).Recorded.Stream);
    }, seeds: 1);

    [Fact]
    public void New_name_needs_a_start_if_the_subscriber_of_the_other_was_killed() => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(3);
        await shared.Owner.Streams.SubscribeAsync("mails").Select(each => each.Recorded).Take(3).ToListAsync();
        var records = shared.Owner.Storage.Value!.Coordinator;
        var left = (await records.ReadAsync($"{BookKeys.Subscriptions}/mails"))!;
        var killed = new SubscriptionMember("killed", Beat: 1, Partitions: [0]);
        await records.UpdateAsync(left.Key, SubscriptionState.Parse(left).With(killed).ToBytes(), left.Version);

        var refusal = await Assert.ThrowsAsync<DaybookException>(() => shared.Owner.Streams.SubscribeAsync("post").FirstAsync().AsTask());

        Assert.Contains("'post' is new", refusal.Message, StringComparison.Ordinal);
    }, seeds: 1);

    [Fact]
    public void New_name_starts_if_the_other_subscription_does_so_shortly_after_it() => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(3);
        await shared.Owner.Streams.SubscribeAsync("mails").Select(each => each.Recorded).Take(3).ToListAsync();

        var added = shared.Owner.Streams.SubscribeAsync("post").FirstAsync().AsTask();
        await shared.WaitAsync(2);
        var mailer = new Mailer(shared.Owner, _ => Task.CompletedTask);

        Assert.Equal(1, (await added).Attempt);
        await mailer.StopAsync();
    }, seeds: 1);
}
