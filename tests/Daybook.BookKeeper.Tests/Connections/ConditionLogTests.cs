using Daybook.BookKeeper.Wire;
using Daybook.Diagnostics;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.BookKeeper.Tests.Connections;

[Integration]
public sealed class ConditionLogTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public void Condition_is_logged_at_its_start_once_a_minute_and_at_its_end()
    {
        var condition = new ConditionLog(_time);
        Assert.False(condition.End(out _));
        Assert.Equal([0, 60, 120], Enumerable.Range(0, 150).Where(_ => ObserveForASecond(condition)).ToList());
        Assert.True(condition.End(out var episode));
        Assert.Equal(new Episode(TimeSpan.FromSeconds(150), 150), episode);
        Assert.False(condition.End(out _));
    }

    [Fact]
    public void Condition_that_comes_and_goes_is_logged_three_times_a_minute_with_each_logged_end()
    {
        var condition = new ConditionLog(_time);
        var logged = Enumerable.Range(0, 70).Select(_ => (Start: ObserveForASecond(condition), End: condition.End(out var _))).ToList();
        Assert.Equal([0, 1, 2, 60, 61, 62], logged.Index().Where(each => each.Item.Start).Select(each => each.Index));
        Assert.All(logged, each => Assert.Equal(each.Start, each.End));
    }

    [Fact]
    public async Task Dead_bookie_is_logged_when_it_dies_once_a_minute_and_when_it_is_back()
    {
        using var log = new LogLines();
        await using var bookie = new FakeBookie();
        await using var asker = new Asker(options => options with { Logging = log }, bookie);
        await bookie.StopAsync();
        for (var attempt = 0; attempt < 30; attempt++)
        {
            asker.Add(bookie, attempt);
            Assert.Equal(BookieStatus.Unreachable, (await asker.NextAsync()).Status);
            // A connection that is refused before it takes the request may log after the answer.
            var expected = attempt < 20 ? 1 : 2;
            await Wait.UntilAsync(() => log.Lines.Count >= expected, "the outage is logged");
            asker.Time.Advance(TimeSpan.FromSeconds(3));
        }
        bookie.Restart();
        asker.Add(bookie, 30);
        await (await bookie.NextAsync()).AnswerAsync();
        await asker.NextAsync();

        Assert.Collection(log.Lines,
            line => Assert.StartsWith($"Warning: Lost the connection to bookie {bookie.Id}", line, StringComparison.Ordinal),
            line => Assert.StartsWith($"Warning: Bookie {bookie.Id} has been unavailable for 00:01:00", line, StringComparison.Ordinal),
            line => Assert.Equal($"Information: Bookie {bookie.Id} is available again after 00:01:30", line));
    }

    private bool ObserveForASecond(ConditionLog condition)
    {
        var isDue = condition.Observe(out _);
        _time.Advance(TimeSpan.FromSeconds(1));
        return isDue;
    }
}
