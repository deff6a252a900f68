namespace Daybook.Core.Tests.Subscriptions;

/// <summary>What becomes of an event when its loop throws, ends, or has moved on.</summary>
public sealed class AttemptTests
{
    [Fact]
    public void Event_on_which_the_loop_throws_is_counted_and_parked_after_the_fifth_time() => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(1);
        var attempts = new List<(int Attempt, double At)>();
        for (var i = 0; i < 5; i++)
        {
            await Assert.ThrowsAsync<FormatException>(() => HandleOneAsync(shared, next =>
            {
                attempts.Add((next.Attempt, shared.Seconds));
                throw new FormatException();
            }));
        }
        Assert.Equal([1, 2, 3, 4, 5], attempts.Select(attempt => attempt.Attempt));
        Assert.Equal([0, 2, 4, 8], attempts.Skip(1).Zip(attempts, (later, earlier) => Math.Round(later.At - earlier.At)));
        Assert.Contains("exception", Assert.Single(await shared.Owner.Streams.ParkedAsync("mails")).Reason, StringComparison.Ordinal);
        await shared.FillAsync(1);
        await HandleOneAsync(shared, next => Assert.Equal((2, 1), (next.Recorded.Version.Value, next.Attempt)));
    }, seeds: 3);

    [Fact]
    public void Refusal_counts_when_the_loop_ends_and_a_stop_does_not() => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(1);
        using var stop = new CancellationTokenSource();
        await HandleOneAsync(shared, _ => stop.Cancel(), stop.Token);
        await HandleOneAsync(shared, next =>
        {
            Assert.Equal(1, next.Attempt);
            next.Nack("Not now.");
        });
        await HandleOneAsync(shared, next => next.Park($"Attempt {next.Attempt}."));
        Assert.Equal("Attempt 2.", Assert.Single(await shared.Owner.Streams.ParkedAsync("mails")).Reason);
    }, seeds: 3);

    [Fact]
    public void Refusal_that_comes_too_late_throws() => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(2);
        var both = await shared.Owner.Streams.SubscribeAsync("mails").Where(each => each.Recorded.Version.Value > 0).Take(2).ToListAsync();
        Assert.Contains("was acknowledged", Assert.Throws<InvalidOperationException>(() => both[0].Nack("Late.")).Message,
            StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => both[0].Park("Late."));
        Assert.Throws<InvalidOperationException>(() => both[1].Park("Late."));
        both[1].Nack("It comes again anyway.");
        await HandleOneAsync(shared, next => Assert.Equal(both[1].Recorded.Position, next.Recorded.Position));
    }, seeds: 1);

    private static async Task HandleOneAsync(SharedBook shared, Action<DeliveredEvent> handle, CancellationToken stop = default)
    {
        await foreach (var next in shared.Owner.Streams.SubscribeAsync("mails", cancellationToken: stop))
        {
            handle(next);
            break;
        }
    }
}
