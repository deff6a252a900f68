using Daybook.Core.Tests.Engine;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A reaction sends a command to a wallet that does not exist yet.</summary>
public sealed class ResentCommandTests
{
    private readonly Script _script = new();
    private readonly List<Outcome> _outcomes = [];

    [Fact]
    public void Retry_sends_the_command_again_until_its_aggregate_exists() => ScriptedBook.Run(_script, async book =>
    {
        _script.React = PayAsync;
        var trigger = await book.OpenWalletAsync("first");
        await _script.PassAsync(2);
        await book.OpenWalletAsync("late", 100);
        await book.PassedAsync(trigger);

        Assert.Equal(5, await book.AmountOfAsync("late"));
        Assert.Distinct(_outcomes.Select(outcome => outcome.CommandId));
        Assert.InRange(_outcomes.Count, 3, 10);
    });

    [Fact]
    public void J5_resent_command_has_one_effect_although_attempts_start_again_after_restarts() => ScriptedBook.Run(_script, async book =>
    {
        var isDone = false;
        _script.React = async (context, token) =>
        {
            await PayAsync(context, token);
            if (!isDone)
                throw new IOException("The mail server is down.");
        };
        var trigger = await book.OpenWalletAsync("first");
        await _script.PassAsync(2);
        await book.ReopenAsync();
        await _script.PassAsync(1);
        await book.OpenWalletAsync("late", 100);
        await _script.PassAsync(10);
        var accepted = Assert.IsType<Outcome.Accepted>(_outcomes[^1]);
        _outcomes.Clear();
        await book.ReopenAsync();
        await _script.PassAsync(10);
        isDone = true;
        await book.PassedAsync(trigger);

        Assert.Equal(5, await book.AmountOfAsync("late"));
        Assert.All(_outcomes, outcome => Assert.Equal(accepted.CommandId, Assert.IsType<Outcome.Accepted>(outcome).CommandId));
    });

    [Fact]
    public void Rejection_stands_once_the_reaction_has_sent_another_command() => ScriptedBook.Run(_script, async book =>
    {
        _script.React = async (context, token) =>
        {
            var outcome = await context.SendAsync(new Change("late", 5), cancellationToken: token);
            if (outcome is Outcome.Rejected && context.Attempt != 2)
                await context.SendAsync(new Change("first", 5), "refund", cancellationToken: token);
            if (context.Attempt == 1)
                await book.OpenWalletAsync("late", 100);
            if (context.Attempt < 4)
                throw new IOException("The mail server is down.");
        };
        await book.PassedAsync(await book.OpenWalletAsync("first"));

        Assert.Equal((5, 0), (await book.AmountOfAsync("first"), await book.AmountOfAsync("late")));
    });

    [Fact]
    public void Compensated_rejection_stands_after_a_restart() => ScriptedBook.Run(_script, async book =>
    {
        var isDone = false;
        _script.React = async (context, token) =>
        {
            if (await context.SendAsync(new Change("late", 5), cancellationToken: token) is Outcome.Accepted)
                return;
            if (context.Attempt >= 3)
                await context.SendAsync(new Change("first", 5), "refund", cancellationToken: token);
            if (context.Attempt < 3 || !isDone)
                throw new TimeoutException();
        };
        var trigger = await book.OpenWalletAsync("first");
        await _script.PassAsync(2);
        await book.OpenWalletAsync("late", 100);
        await book.ReopenAsync();
        isDone = true;
        await book.PassedAsync(trigger);

        Assert.Equal((5, 0), (await book.AmountOfAsync("first"), await book.AmountOfAsync("late")));
    });

    [Theory, InlineData(true), InlineData(false)]
    public void Command_that_is_being_resent_is_not_compensated(bool isOtherOwner) => ScriptedBook.Run(_script, async book =>
    {
        var resender = new CommandAttempts(default, book.Book);
        var compensator = isOtherOwner ? new CommandAttempts(default, book.Book) : resender;
        await book.OpenWalletAsync("first", 100);
        await SendAsync(resender, resender.BeginAttempt(), "late");
        var compensating = compensator.BeginAttempt();
        Assert.IsType<Outcome.Rejected>(await SendAsync(compensator, compensating, "late"));
        await book.OpenWalletAsync("late", 100);

        await resender.SendAsync(resender.BeginAttempt(), "late", async id =>
        {
            await Assert.ThrowsAsync<InDoubtException>(() => SendAsync(compensator, compensating, "first"));
            return await book.Book.SendAsync(new Change("late", 5), id);
        }, default);

        Assert.IsType<Outcome.Accepted>(await SendAsync(compensator, compensator.BeginAttempt(), "late"));
        Assert.Equal((0, 5), (await book.AmountOfAsync("first"), await book.AmountOfAsync("late")));

        async Task<Outcome> SendAsync(CommandAttempts commands, CommandAttempts.Attempt attempt, string wallet) =>
            await commands.SendAsync(attempt, wallet, async id => await book.Book.SendAsync(new Change(wallet, 5), id), default);
    });

    [Fact]
    public void Compensation_makes_all_rejections_of_concurrent_commands_final() => ScriptedBook.Run(_script, async book =>
    {
        var commands = new CommandAttempts(default, book.Book);
        var attempt = commands.BeginAttempt();
        await book.OpenWalletAsync("first", 100);
        await Task.WhenAll(SendAsync("late"), SendAsync("later"));
        await SendAsync("first");
        await book.OpenWalletAsync("late", 100);
        await book.OpenWalletAsync("later", 100);

        attempt = commands.BeginAttempt();
        Assert.All(await Task.WhenAll(SendAsync("late"), SendAsync("later")), outcome => Assert.IsType<Outcome.Rejected>(outcome));

        async Task<Outcome> SendAsync(string wallet) =>
            await commands.SendAsync(attempt, wallet, async id => await book.Book.SendAsync(new Change(wallet, 5), id), default);
    });

    [Fact]
    public void Next_owner_completes_a_resend_that_was_interrupted() => ScriptedBook.Run(_script, async book =>
    {
        var (former, next) = (new CommandAttempts(default, book.Book), new CommandAttempts(default, book.Book));
        await former.SendAsync(former.BeginAttempt(), "", SendAsync, default);
        await book.OpenWalletAsync("late", 100);
        await Assert.ThrowsAsync<IOException>(
            () => former.SendAsync(former.BeginAttempt(), "", _ => throw new IOException(), default).AsTask());

        Assert.IsType<Outcome.Accepted>(await next.SendAsync(next.BeginAttempt(), "", SendAsync, default));

        async ValueTask<Outcome> SendAsync(CommandId id) => await book.Book.SendAsync(new Change("late", 5), id);
    });

    [Fact]
    public void Expected_rejection_by_a_behavior_is_recorded_so_the_retry_has_a_new_id() => ScriptedBook.Run(_script, async book =>
    {
        _script.React = (context, token) =>
        {
            context.ExpectRejections("not-found");
            return PayAsync(context, token);
        };
        await book.OpenWalletAsync("late", 100);
        await book.PassedAsync(await book.OpenWalletAsync("first"));

        Assert.Equal((3, 5), (_outcomes.Count, await book.AmountOfAsync("late")));
        Assert.Distinct(_outcomes.Select(outcome => outcome.CommandId));
    }, builder => builder.AddReaction<Scripted>().AddBehavior<RejectsTwice>());

    [Fact]
    public void Replay_of_a_dead_letter_sends_the_command_again()
    {
        var script = new Script { Retry = new() { MaxAttempts = 2, Then = GiveUp.DeadLetter }, React = PayAsync };
        ScriptedBook.Run(script, async book =>
        {
            await book.PassedAsync(await book.OpenWalletAsync("first"));
            await book.OpenWalletAsync("late", 100);
            var letter = Assert.Single(await book.Book.DeadLetters.ListAsync());

            Assert.Null((await book.Book.DeadLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version)).Error);
            Assert.Equal(5, await book.AmountOfAsync("late"));
        });
    }

    [Fact]
    public void Ids_of_resent_commands_never_change()
    {
        Assert.Equal(default(IdempotencyId).ToCommandId("pay"), CommandAttempts.IdOf(default, "pay", 0));
        Assert.Equal(new Guid("df4904a6-f0a9-8eb6-b8f1-60ad97d3004d"), CommandAttempts.IdOf(default, "pay", 2).Value);
        Assert.Equal(new IdempotencyId(CommandAttempts.IdOf(default, "pay", 0).Value).ToCommandId("verdict"),
            CommandAttempts.VerdictOf(CommandAttempts.IdOf(default, "pay", 0)));
    }

    private async Task PayAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        _outcomes.Add(await context.SendAsync(new Change("late", 5), cancellationToken: cancellationToken));
        if (_outcomes[^1] is Outcome.Rejected { Reason: "not-found" })
            throw new TimeoutException("The wallet is not there yet.");
    }

    [Authorizes(false)]
    internal sealed class RejectsTwice(Script script) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            command is Change && script.Calls.Count <= 2 ? new(new Outcome.Rejected(id, "not-found", null)) : next(options);
    }
}
