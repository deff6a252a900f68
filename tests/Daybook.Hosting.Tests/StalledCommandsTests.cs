using Daybook.Memory;
using Daybook.Testing.Faults;
using Daybook.Testing.Time;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Daybook.Hosting.Tests;

/// <summary>The store takes writes but does not answer reads, so a command waits while no append does.</summary>
public sealed class StalledCommandsTests
{
    private readonly ManualTime _time = new();
    private readonly FaultyLedgerStore _ledgers = new(new MemoryLedgerStore());
    private readonly MemoryCoordinator _coordinator = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task J9_progress_is_red_and_logged_until_the_command_completes(bool isRetry)
    {
        Outcome.Accepted first;
        await using (var before = await StartAsync())
            first = await before.PutAsync("a", 1);
        await using var host = await StartAsync();
        await host.ReadyAsync();
        await host.Projections.WaitForAsync("jars", first.Position);
        await Wait.UntilAsync(
            async () =>
            {
                _time.Advance(Wait.Limit); // the owner forgets the entries that it has replayed
                return (await host.HealthAsync("progress")).Status == HealthStatus.Healthy;
            },
            "an idle book is healthy");
        var (id, store) = (new CommandId(Guid.NewGuid()), new TaskCompletionSource());
        if (isRetry)
            await host.Book.SendAsync(new Put("a", 1), id);
        _ledgers.StuckReads = store.Task;

        var sending = host.Book.SendAsync(new Put("a", 1), id).AsTask();
        try
        {
            await ExpectStallAsync(host, sending);
        }
        finally
        {
            store.SetResult();
        }

        Assert.IsType<Outcome.Accepted>(await sending);
        await IBookHost.Of(host.Book)!.Local!.Jobs.IdleAsync();
        Assert.Equal(HealthStatus.Healthy, (await host.HealthAsync("progress")).Status);
        var earlier = Logged(host, "The progress check passes again");
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(earlier + 1, Logged(host, "The progress check passes again"));
    }

    private async Task ExpectStallAsync(TestHost host, Task<Outcome> sending)
    {
        await Wait.UntilAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromSeconds(5));
                return sending.IsCompleted || Logged(host, "none has completed") > 0;
            },
            "the stall is logged");

        var health = await host.HealthAsync("progress");
        Assert.False(sending.IsCompleted);
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        var stalled = Assert.Single(health.Data, each => each.Key.StartsWith("partition", StringComparison.Ordinal));
        Assert.Contains("none has completed", $"{stalled.Value}", StringComparison.Ordinal);
        var earlier = Logged(host, "The progress check fails"); // moving the clock may have made other work look stuck, too
        _time.Advance(TimeSpan.FromSeconds(60));
        Assert.Equal(earlier + 1, Logged(host, "The progress check fails"));
    }

    private static int Logged(TestHost host, string text) => host.Log.Lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    private Task<TestHost> StartAsync() =>
        TestHost.StartAsync(book => book.UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator)), _time);
}
