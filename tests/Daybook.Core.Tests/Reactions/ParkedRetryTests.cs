using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary><see cref="ProjectionOptions.RetriesAfterParking"/>, in simulated time.</summary>
public sealed class ParkedRetryTests
{
    private const int Day = 86_400;

    [Fact]
    public void Option_is_off_by_default()
    {
        var script = Failing(new Script());
        ScriptedBook.Run(script, async book =>
        {
            await book.OpenWalletAsync("a");
            await script.PassAsync(600);
            Assert.Equal("0#1", script.Attempts);
        });
    }

    [Fact]
    public void Parked_reaction_is_retried_at_growing_intervals_until_an_operator_must_act()
    {
        var script = Failing(new Script());
        Run(script, async book =>
        {
            await book.OpenWalletAsync("a");
            await script.PassAsync(1000);
            Assert.Equal([0, 10, 50, 210], script.Calls.Select(call => (int)(call.At - script.Calls[0].At).TotalSeconds));
            Assert.DoesNotContain(script.Calls, call => call.Context.IsResumed);
            Assert.Equal(ProjectionState.Parked, book.Book.Projections.Status.Single().State);

            book.Book.Projections.Retry(Scripted.Name, default);
            await script.PassAsync(1000);
            Assert.Equal("0#1 0#2 0#3 0#4 0#1 0#2 0#3 0#4", script.Attempts);
        });
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Retry_that_succeeds_resumes_the_consumer_and_leaves_no_record(bool isProjection)
    {
        var script = Failing(new Script());
        Run(script, async book =>
        {
            await book.OpenWalletAsync("a");
            var last = await book.OpenWalletAsync("b");
            await script.PassAsync(20);
            Assert.Single(await book.Records.ListAsync("attempts"));
            script.FailWith(_ => null);
            await script.PassAsync(40);

            var status = book.Book.Projections.Status.Single();
            Assert.Equal((ProjectionState.Running, true), (status.State, status.Checkpoint > last.Offset));
            Assert.Empty(await book.Records.ListAsync("attempts"));
        }, isProjection);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Next_owner_makes_one_attempt_and_continues_the_schedule(bool isProjection)
    {
        var (script, times) = (new Script(), new List<DateTimeOffset>());
        script.FailWith(_ =>
        {
            times.Add(script.Scheduler.Time.GetUtcNow());
            return new InvalidOperationException();
        });
        Run(script, async book =>
        {
            await book.OpenWalletAsync("a");
            await script.PassAsync(100);
            await book.ReopenAsync();
            await script.PassAsync(1000);
            Assert.Equal([0, 1, 5, 10, 21], times.Select(time => (int)Math.Round((time - times[0]).TotalSeconds / 10)));
        }, isProjection);
    }

    [Theory]
    [InlineData(1, null, false, "0#1")]
    [InlineData(3, null, false, "0#1 0#2 0#3")]
    [InlineData(3, null, true, "0#1 0#2 0#3")]
    [InlineData(null, 30, false, "0#1 0#2")]
    public void Retries_stay_within_the_limits_of_the_policy(int? attempts, int? seconds, bool restarts, string expected)
    {
        var policy = new RetryPolicy { MaxAttempts = attempts, MaxDuration = seconds is { } limit ? TimeSpan.FromSeconds(limit) : null };
        var script = Failing(new Script { Retry = policy });
        Run(script, async book =>
        {
            await book.OpenWalletAsync("a");
            await script.PassAsync(5);
            if (restarts)
                await book.ReopenAsync();
            await script.PassAsync(1000);
            Assert.Equal(expected, script.Attempts);
        });
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Retry_during_which_the_process_ends_is_the_last(bool isProjection)
    {
        var (script, calls) = (new Script(), 0);
        Run(script, async book =>
        {
            script.FailWith(_ =>
            {
                book.Records.IsDead |= ++calls == 2;
                return new InvalidOperationException();
            });
            await book.OpenWalletAsync("a");
            await script.PassAsync(15);
            await book.ReopenAsync();
            await script.PassAsync(1000);
            Assert.Equal(3, calls);
        }, isProjection);
    }

    [Fact]
    public void Event_that_keeps_ending_the_process_stays_parked()
    {
        var script = new Script();
        Run(script, async book =>
        {
            script.React = async (_, token) =>
            {
                await script.PassAsync(0.5, token);
                book.Records.IsDead = true;
                await script.PassAsync(Day, token);
            };
            await book.OpenWalletAsync("a");
            await script.PassAsync(2);
            while (book.Records.IsDead)
            {
                await book.ReopenAsync();
                await script.PassAsync(2);
            }
            var calls = script.Calls.Count;

            await script.PassAsync(1000);
            Assert.Equal((7, 7, ProjectionState.Parked), (calls, script.Calls.Count, book.Book.Projections.Status.Single().State));
        });
    }

    [Fact]
    public void Reaction_without_room_for_a_dead_letter_is_not_called_again()
    {
        var script = Failing(new Script { Retry = new() { Then = GiveUp.DeadLetter } });
        Run(script, async book =>
        {
            await book.OpenWalletAsync("a");
            await book.OpenWalletAsync("b");
            await script.PassAsync(20);
            var first = Assert.Single(await book.Book.DeadLetters.ListAsync());
            await book.Book.DeadLetters.DropAsync(first.Reaction, first.Stream, first.Version);
            await script.PassAsync(40);

            Assert.Equal("wallet/b", Assert.Single(await book.Book.DeadLetters.ListAsync()).Stream.Value);
            Assert.Equal("0#1 1#1", script.Attempts);
        });
    }

    [Fact]
    public void Failure_while_the_host_stops_makes_no_dead_letter()
    {
        var script = Failing(new Script { Retry = new() { Then = GiveUp.DeadLetter } });
        ScriptedBook.Run(script, async book =>
        {
            book.Book.Running.Progress.NoteHostStopping();
            var opened = await book.OpenWalletAsync("a");
            await script.PassAsync(5);
            script.FailWith(_ => null);
            await book.ReopenAsync();
            await book.PassedAsync(opened);

            Assert.Single(script.Handled);
            Assert.Empty(await book.Book.DeadLetters.ListAsync());
        });
    }

    private static Script Failing(Script script)
    {
        script.FailWith(_ => new InvalidOperationException("an outage that no table lists"));
        return script;
    }

    private static void Run(Script script, Func<ScriptedBook, Task> test, bool isProjection = false) => ScriptedBook.Run(script, test,
        book => (isProjection ? book.AddProjection<Rows, Row>() : book.AddReaction<Scripted>()).ConfigureProjections(options =>
            options with { RetriesAfterParking = 3, FirstParkedDelay = TimeSpan.FromSeconds(10), MaxDeadLetters = 1 }));

    private sealed record Row(int Limit);

    [Projection("rows", Version = 1)]
    private sealed class Rows(Script script) : IDocumentProjection<Row>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Row Apply(string key, Row? document, ProjectedEvent projected) =>
            script.React(null!, default).Exception?.InnerException is { } error ? throw error : new(((Opened)projected.Body).Limit);
    }
}
