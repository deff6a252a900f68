using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary>Attempts count across restarts, even those during which the process ends.</summary>
public sealed class StoredAttemptTests
{
    private const string Key = "attempts/scripted.0";

    [Theory]
    [InlineData(1, 3, 1)]
    [InlineData(4, 3, 1)]
    [InlineData(4, 1, 1)]
    [InlineData(4, 3, 20)]
    [InlineData(4, null, 1)]
    public void Event_that_ends_the_process_becomes_a_dead_letter_and_no_other(int concurrency, int? attempts, int othersTake)
    {
        var script = new Script { Concurrency = concurrency, Retry = new() { MaxAttempts = attempts, Then = GiveUp.DeadLetter } };
        ScriptedBook.Run(script, async book =>
        {
            KillAt(script, book, "wallet/bad", othersTake);
            await book.OpenWalletAsync("before");
            await book.OpenWalletAsync("bad");
            var last = await book.OpenWalletAsync("after");

            Assert.Equal(2 + Math.Clamp(attempts ?? 5, 2, 5), await RestartUntilAliveAsync(script, book));

            await book.PassedAsync(last);
            var letter = Assert.Single(await book.Book.DeadLetters.ListAsync());
            Assert.Equal("wallet/bad", letter.Stream.Value);
            Assert.StartsWith("The process ended during", letter.Error, StringComparison.Ordinal);
            Assert.Equal(["wallet/after", "wallet/before"], script.Handled.Select(handled => handled.Stream.Value).Distinct().Order());
        });
    }

    [Theory, InlineData(1), InlineData(4)]
    public void Event_that_ends_the_process_in_Concerns_becomes_a_dead_letter_and_no_other(int concurrency)
    {
        var script = new Script { Concurrency = concurrency, Retry = new() { MaxAttempts = 3, Then = GiveUp.DeadLetter } };
        ScriptedBook.Run(script, async book =>
        {
            KillAt(script, book, "wallet/none");
            script.Asked = projected => book.Records.IsDead |= projected.Recorded.Stream.Value == "wallet/bad";
            await book.OpenWalletAsync("ignored", limit: 1);
            await book.OpenWalletAsync("bad");
            var last = await book.OpenWalletAsync("after");

            Assert.Equal(5, await RestartUntilAliveAsync(script, book));

            await book.PassedAsync(last);
            Assert.Equal("wallet/bad", Assert.Single(await book.Book.DeadLetters.ListAsync()).Stream.Value);
            Assert.Equal(["wallet/after"], script.Handled.Select(handled => handled.Stream.Value).Distinct());
        });
    }

    [Fact]
    public void Reaction_that_parks_stays_parked_at_such_an_event_until_it_is_retried()
    {
        var script = new Script();
        ScriptedBook.Run(script, async book =>
        {
            KillAt(script, book, "wallet/bad");
            var bad = await book.OpenWalletAsync("bad");
            await RestartUntilAliveAsync(script, book);
            await book.ReopenAsync();
            Assert.Equal(0, await RestartUntilAliveAsync(script, book));
            var status = book.Book.Projections.Status.Single();
            Assert.Equal((ProjectionState.Parked, bad), (status.State, status.ParkedAt?.Position));

            script.FailWith(_ => null);
            book.Book.Projections.Retry(Scripted.Name, default);
            await book.PassedAsync(bad);
            await script.PassAsync(2);
            Assert.Null(await book.Records.ReadAsync(Key));
        });
    }

    [Fact]
    public void Orderly_restarts_during_an_attempt_count_for_nothing()
    {
        var script = new Script { Retry = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter } };
        script.React = (_, token) => script.PassAsync(100, token);
        ScriptedBook.Run(script, async book =>
        {
            var opened = await book.OpenWalletAsync("slow");
            for (var i = 0; i < 8; i++)
            {
                await script.PassAsync(1);
                await book.ReopenAsync();
            }
            await book.PassedAsync(opened);
            Assert.Equal((1, 1), (script.Handled.Count, script.Calls.Max(call => call.Context.Attempt)));
        });
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Limits_of_a_policy_hold_across_restarts(bool limitsTime)
    {
        var hour = TimeSpan.FromHours(1);
        var policy = new RetryPolicy { FirstDelay = hour, Then = GiveUp.DeadLetter };
        var script = new Script { Retry = limitsTime ? policy with { MaxDuration = hour / 2 } : policy with { MaxAttempts = 4 } };
        script.FailWith(_ => new IOException());
        ScriptedBook.Run(script, async book =>
        {
            var opened = await book.OpenWalletAsync("busy");
            for (var i = 0; i < 3; i++)
            {
                await script.PassAsync(601);
                await book.ReopenAsync();
            }
            await book.PassedAsync(opened);

            Assert.Equal("0#1 0#2 0#3 0#4", script.Attempts);
            Assert.Equal(4, Assert.Single(await book.Book.DeadLetters.ListAsync()).Attempts);
        });
    }

    [Fact]
    public void Restart_gives_a_parked_event_all_its_attempts_again()
    {
        var script = new Script { Retry = new() { MaxAttempts = 2 } };
        script.FailWith(_ => new IOException());
        ScriptedBook.Run(script, async book =>
        {
            await book.OpenWalletAsync("busy");
            await script.PassAsync(60);
            await book.ReopenAsync();
            await script.PassAsync(60);
        });

        Assert.Equal("0#1 0#2 0#1 0#2", script.Attempts);
    }

    [Fact]
    public void Backlog_after_one_crash_costs_no_request_for_each_event()
    {
        var script = new Script();
        script.React = (_, token) => script.PassAsync(3600, token);
        ScriptedBook.Run(script, async book =>
        {
            var last = default(Position);
            for (var i = 0; i < 200; i++)
                last = await book.OpenWalletAsync($"w{i}");
            await script.PassAsync(1);
            book.Records.IsDead = true;
            script.FailWith(_ => null);
            var requests = book.Records.Requests;

            await book.ReopenAsync();
            await book.PassedAsync(last);
            await script.PassAsync(2);

            Assert.InRange(book.Records.Requests - requests, 1, 100);
            Assert.Null(await book.Records.ReadAsync(Key));
        });
    }

    [Fact]
    public void Record_keeps_its_bytes_and_a_damaged_one_counts_as_none()
    {
        const string Golden = """{"format":1,"epoch":7,"isMarked":true,"events":[{"offset":42,"event":"0123456789ab","count":3,""" +
            "\"since\":\"2027-01-01T00:00:00+00:00\",\"crashes\":2,\"isInFlight\":true}]}";

        Assert.Equal(Golden, Encoding.UTF8.GetString(Parse(Golden)!.ToBytes()));
        for (var length = 0; length < Golden.Length; length++)
            Assert.Null(Parse(Golden[..length]));
        Assert.Null(Parse("""{"format":1,"epoch":7,"events":[null]}"""));

        static AttemptsState? Parse(string text) => AttemptsState.TryParse(new CoordinationRecord(Key, Encoding.UTF8.GetBytes(text), 1));
    }

    [Fact]
    public void Dead_letters_cost_the_same_however_many_there_are()
    {
        var script = new Script { Retry = new() { Then = GiveUp.DeadLetter } };
        script.FailWith(_ => new InvalidOperationException());
        ScriptedBook.Run(script, async book =>
        {
            for (var i = 0; i < 500; i++)
                await book.PassedAsync(await book.OpenWalletAsync($"w{i}"));
            Assert.Equal(500, book.Book.Projections.Status.Single().DeadLetters);
            script.FailWith(_ => null);
            foreach (var (i, letter) in (await book.Book.DeadLetters.ListAsync()).Index())
            {
                Assert.True(i % 2 == 0 ? await book.Book.DeadLetters.DropAsync(letter.Reaction, letter.Stream, letter.Version)
                    : (await book.Book.DeadLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version)).Succeeded);
            }

            Assert.Equal(0, book.Book.Projections.Status.Single().DeadLetters);
            Assert.InRange(book.Records.ListedKeys, 500, 500 * 64); // a listing for each change would be about 1,000 keys a letter
        });
    }

    /// <summary>The process dies half a second into each attempt at a stream. Nothing that it does afterwards counts.</summary>
    private static void KillAt(Script script, ScriptedBook book, string stream, int othersTake = 1) => script.React =
        async (context, token) =>
        {
            await script.PassAsync(context.Recorded.Stream.Value == stream ? 0.5 : othersTake, token);
            book.Records.IsDead |= context.Recorded.Stream.Value == stream;
            if (book.Records.IsDead)
                await script.PassAsync(3600, token);
        };

    /// <returns>How many processes have died.</returns>
    private static async Task<int> RestartUntilAliveAsync(Script script, ScriptedBook book)
    {
        for (var deaths = 0; deaths < 10; deaths++)
        {
            await script.PassAsync(100);
            if (!book.Records.IsDead)
                return deaths;
            await book.ReopenAsync();
        }
        throw new InvalidOperationException("No start survives.");
    }
}
