using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Compliance;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Reactions;

/// <summary>Limits, delays and skipping, which work the same with and without concurrency.</summary>
public sealed class RetryPolicyTests
{
    public static TheoryData<int> Concurrencies => [1, 4];

    [Theory, MemberData(nameof(Concurrencies))]
    public void Reaction_parks_after_its_last_attempt_and_an_operators_retry_starts_the_count_again(int concurrency)
    {
        var script = new Script { Concurrency = concurrency, Retry = new() { MaxAttempts = 3 } };
        script.FailWith(context => context.Recorded.Version.Value == 2 && script.Calls.Count < 6 ? new IOException("busy") : null);
        ScriptedHost.Run(script, async host =>
        {
            var events = host.Append("aaa");
            await host.StartAsync();

            Assert.Equal(ErrorCode.PoisonEvent, (await host.HaltedAsync(events[2])).Code);
            await host.PassedAsync(events[0]);
            Assert.Equal((ProjectionState.Parked, events[1], null),
                (host.Status.State, host.Status.ParkedAt?.Position, host.Status.RetryingAt));
            Assert.Contains("gave up after attempt 3: IOException: busy", host.Status.Error, StringComparison.Ordinal);
            host.Retry();
            await host.PassedAsync(events[2]);
        });

        Assert.Equal("0#1 1#1 1#2 1#3 1#1 1#2 2#1", script.Attempts);
    }

    [Theory, MemberData(nameof(Concurrencies))]
    public void Delays_double_up_to_the_longest_until_the_time_is_up(int concurrency)
    {
        var (first, longest, limit) = (TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(8), TimeSpan.FromHours(1));
        var policy = new RetryPolicy { FirstDelay = first, MaxDelay = longest, MaxDuration = limit };
        var script = new Script { Concurrency = concurrency, Retry = policy };
        script.FailWith(_ => new TimeoutException());
        ScriptedHost.Run(script, async host =>
        {
            var events = host.Append("a");
            await host.StartAsync();
            await host.HaltedAsync(events[0]);
        });

        var times = script.Calls.ConvertAll(call => call.At - script.Calls[0].At);
        Assert.Equal(times[^1], Assert.Single(times, time => time >= limit));
        for (var i = 1; i < times.Count; i++)
        {
            var full = TimeSpan.FromMinutes(Math.Min(8, 1 << (i - 1)));
            Assert.InRange(times[i] - times[i - 1], full / 2, full + TimeSpan.FromSeconds(1));
        }
    }

    [Theory, MemberData(nameof(Concurrencies))]
    public void Retrying_event_is_shown_and_skipped_without_waiting_for_its_delay(int concurrency)
    {
        var hour = TimeSpan.FromHours(1);
        var script = new Script { Concurrency = concurrency, Retry = new() { FirstDelay = hour } };
        script.FailWith(context => context.Recorded.Version.Value is 2 or 3 ? new IOException("busy") : null);
        ScriptedHost.Run(script, async host =>
        {
            var events = host.Append("aaaa");
            await host.StartAsync();
            foreach (var skipped in (int[])[1, 2])
            {
                await script.PassAsync(1);
                Assert.Equal((ProjectionState.Retrying, events[skipped], 1, skipped - 1),
                    (host.Status.State, host.Status.RetryingAt?.Position, host.Status.FailedAttempts, host.Status.Skipped));
                Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<DaybookException>(() => host.Skip(events[3])).Code);
                Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<DaybookException>(host.Retry).Code);
                host.Skip(events[skipped]);
            }
            await script.PassAsync(1);

            Assert.Equal((ProjectionState.Running, 0L, 2, null),
                (host.Status.State, host.Status.Lag, host.Status.Skipped, host.Status.RetryingAt));
            Assert.Equal(2, await host.Progress.SkippedAsync(default));
        });

        Assert.Equal("0#1 1#1 2#1 3#1", script.Attempts);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(4, null)]
    [InlineData(4, true)]
    [InlineData(4, false)]
    public void Skip_during_an_attempt_applies_unless_that_attempt_succeeds(int concurrency, bool? failsTransiently)
    {
        var script = new Script { Concurrency = concurrency };
        script.React = async (context, token) =>
        {
            if (context.Recorded.Version.Value != 2)
                return;
            await script.PassAsync(context.Attempt == 1 ? 0.01 : 10, token);
            if (context.Attempt == 1 || failsTransiently is not null)
                throw context.Attempt == 1 || failsTransiently is true ? new IOException() : new InvalidOperationException();
        };
        ScriptedHost.Run(script, async host =>
        {
            var events = host.Append("aaa");
            await host.StartAsync();
            await script.PassAsync(5);
            host.Skip(events[1]);
            await host.PassedAsync(events[2]);

            Assert.Equal(failsTransiently is null ? 0 : 1, host.Status.Skipped);
        });

        Assert.Equal("0#1 1#1 1#2 2#1", script.Attempts);
    }

    [Fact]
    public void Attempts_are_counted_for_each_event_of_a_record()
    {
        var script = new Script { Retry = new() { MaxAttempts = 3 } };
        script.FailWith(context => context.Recorded.Version.Value == 2 && context.Attempt < 3 ? new IOException() : null);
        ScriptedHost.Run(script, async host =>
        {
            var record = host.Feed.Append("a", new Added(1), new Added(2));
            await host.StartAsync();
            await host.PassedAsync(record);
        });

        Assert.Equal("0#1 0#1 0#2 0#3", script.Attempts);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(4, false)]
    [InlineData(4, true)]
    public void Events_that_the_reaction_gives_up_on_become_dead_letters_and_it_continues(int concurrency, bool isScoped)
    {
        var script = new Script { Concurrency = concurrency, Retry = new() { MaxAttempts = 3, Then = GiveUp.DeadLetter } };
        script.FailWith(context => context.Recorded.Stream.Value switch
        {
            "wallet/busy" => new IOException(),
            "wallet/invalid" => new InvalidOperationException(),
            _ => null,
        });
        ScriptedBook.Run(script, async book =>
        {
            await book.OpenWalletAsync("busy");
            await book.OpenWalletAsync("invalid");
            await book.PassedAsync(await book.OpenWalletAsync("good"));

            Assert.Equal([("wallet/busy", 3), ("wallet/invalid", 1)],
                (await book.Book.DeadLetters.ListAsync()).Select(letter => (letter.Stream.Value, letter.Attempts)).Order());
            Assert.Equal("wallet/good", Assert.Single(script.Handled).Stream.Value);
            Assert.Equal(5, script.Calls.Count);
        }, builder => builder.AddReaction<Scripted>(isScoped ? ServiceLifetime.Scoped : ServiceLifetime.Singleton));
    }

    [Fact]
    public void Failure_caused_by_closing_the_book_is_no_dead_letter()
    {
        var script = new Script { Retry = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter } };
        script.React = async (_, token) =>
        {
            await script.PassAsync(3600, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new IOException("The connection was closed.");
        };
        ScriptedBook.Run(script, async book =>
        {
            var opened = await book.OpenWalletAsync("a");
            await script.PassAsync(1);
            script.FailWith(_ => null);
            await book.ReopenAsync();
            await book.PassedAsync(opened);

            Assert.Empty(await book.Book.DeadLetters.ListAsync());
            Assert.Equal((2, 1), (script.Calls.Count, script.Handled.Count));
        });
    }

    [Fact]
    public void Settings_out_of_range_are_refused_by_name()
    {
        var (second, any) = (TimeSpan.FromSeconds(1), RetryPolicy.Default);
        (RetryPolicy? Policy, int Concurrency, string Named)[] wrong =
        [
            (null, 1, "Retry must"), (any with { MaxAttempts = 0 }, 1, "MaxAttempts"),
            (any with { MaxDuration = -second }, 1, "MaxDuration"),
            (any with { FirstDelay = TimeSpan.Zero }, 1, "FirstDelay"), (any with { MaxDelay = TimeSpan.MaxValue }, 1, "MaxDelay"),
            (any with { FirstDelay = 2 * second, MaxDelay = second }, 1, "MaxDelay"), (any with { Then = (GiveUp)7 }, 1, "Then"),
            (any, 0, "Concurrency"), (any, int.MaxValue, "Concurrency"),
        ];

        foreach (var (policy, concurrency, named) in wrong)
        {
            var script = new Script { Retry = policy!, Concurrency = concurrency };
            var refused = Assert.Throws<DaybookException>(() => ScriptedBook.Run(script, _ => Task.CompletedTask));
            Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
            Assert.Contains(named, refused.Message, StringComparison.Ordinal);
        }
    }
}
