using Daybook.Core.Tests.Projections;
using Daybook.Jobs;

namespace Daybook.Core.Tests.Reactions;

/// <summary>What the supervisor knows about a reaction.</summary>
public sealed class ReactionJobTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(8, true)]
    public void Call_that_hangs_is_reported_and_not_cancelled(int concurrency, bool hasTraffic)
    {
        var script = new Script { Concurrency = concurrency };
        script.React = (_, token) => script.Calls.Count == 1 ? script.PassAsync(1000, token) : Task.CompletedTask;
        ScriptedBook.Run(script, async book =>
        {
            var hung = await book.OpenWalletAsync("hangs");
            for (var i = 0; i < 7; i++)
            {
                await script.PassAsync(9);
                if (hasTraffic)
                    await book.OpenWalletAsync($"{i}");
            }

            var stuck = Assert.Single(book.Book.Jobs.Status(), job => job.IsStuck);
            Assert.Equal(("reaction scripted on partition 0", "handling events", true), (stuck.Title(), stuck.Activity, stuck.IsCritical));
            Assert.Equal(concurrency > 1, script.Handled.Count > 0);
            var status = Assert.Single(book.Book.Projections.Status, each => each.IsOverdue);
            Assert.Equal($"It makes no progress at {hung} while handling events.", status.Error);
            await book.Book.Jobs.IdleAsync();
            Assert.Equal(hasTraffic ? (8, 8) : (1, 1), (script.Calls.Count, script.Handled.Count));
        });
    }

    [Fact]
    public void Long_call_is_stuck_only_after_OverdueAfter()
    {
        var script = new Script();
        script.React = (_, token) => script.PassAsync(1000, token);
        ScriptedBook.Run(script, async book =>
        {
            await book.OpenWalletAsync("slow");

            await script.PassAsync(290);
            Assert.False(JobOf(book).IsStuck);
            await script.PassAsync(20);
            Assert.True(JobOf(book).IsStuck);

            await book.Book.Jobs.IdleAsync();
            Assert.DoesNotContain(book.Book.Projections.Status, status => status.IsOverdue);
        }, book => book.AddReaction<Scripted>().ConfigureProjections(options => options with { OverdueAfter = TimeSpan.FromMinutes(5) }));
    }

    [Fact]
    public void Slow_reaction_with_a_backlog_is_not_stuck()
    {
        var script = new Script();
        script.React = (_, token) => script.PassAsync(40, token);
        ScriptedBook.Run(script, async book =>
        {
            for (var i = 0; i < 5; i++)
                await book.OpenWalletAsync($"{i}");
            await script.PassAsync(150);

            var job = JobOf(book);
            Assert.Equal((JobState.Running, false, 2), (job.State, job.IsStuck, job.Total - job.Done));
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reaction_that_retries_or_parks_says_why(bool isTransient)
    {
        var script = new Script();
        script.FailWith(_ => isTransient ? new TimeoutException("no mail") : new InvalidOperationException("no mail"));
        ScriptedBook.Run(script, async book =>
        {
            await book.OpenWalletAsync("a");
            await script.PassAsync(61);

            Assert.Equal((isTransient ? JobState.Failing : JobState.Waiting, true), (JobOf(book).State, JobOf(book).IsStuck));
            Assert.Equal(isTransient ? script.Calls.Count : 0, JobOf(book).Failures);
            Assert.Contains("no mail", JobOf(book).Reason, StringComparison.Ordinal);
            script.FailWith(_ => null);
            if (!isTransient)
                book.Book.Projections.Retry(Scripted.Name, default);
            await book.Book.Jobs.IdleAsync();
            Assert.Single(script.Handled);
        });
    }

    [Fact]
    public void Unexpected_exception_in_a_delivery_restarts_the_runner_from_its_checkpoint()
    {
        var script = new Script();
        script.FailWith(_ => script.Calls.Count == 2 ? new TimeoutException() : null);
        ScriptedHost.Run(script, async host =>
        {
            host.Decoder = new BrokenRedactor();
            await host.StartAsync();

            await host.PassedAsync(host.Append("abc")[^1]).WaitAsync(TimeSpan.FromMinutes(1), script.Scheduler.Time);

            Assert.Equal("0#1 1#1 1#1 2#1", script.Attempts);
        });
    }

    private static JobStatus JobOf(ScriptedBook book) => book.Book.Jobs.Status().Single(job => job.Name == "reaction");
}
