using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Reactions;
using Daybook.Reactions;

namespace Daybook.Core.Tests.DeadLetters;

/// <summary>A replay that ends its process does not end the next one at once.</summary>
public sealed class FatalReplayTests
{
    private readonly Script _script = new() { Retry = new() { Then = GiveUp.DeadLetter } };

    [Fact]
    public void Replays_pause_for_longer_after_each_crash() => ScriptedBook.Run(_script, async book =>
    {
        var letter = await AddLetterAsync(book);
        foreach (var pause in (int[])[60, 240])
        {
            await InterruptReplayAsync(book, letter, crashes: true);
            await book.ReopenAsync();
            await _script.PassAsync(pause - 20);

            Assert.Contains("may have ended its process", (await book.Book.ReplayAsync(letter)).Error, StringComparison.Ordinal);
            await _script.PassAsync(20);
        }

        Assert.True((await book.Book.ReplayAsync(letter)).Succeeded);
        Assert.Equal([1, 2, 3, 4], _script.Calls.Select(call => call.Context.Attempt));
    });

    [Fact]
    public void Cancelled_replay_can_be_repeated_at_once() => ScriptedBook.Run(_script, async book =>
    {
        var letter = await AddLetterAsync(book);

        await InterruptReplayAsync(book, letter, crashes: false);

        Assert.True((await book.Book.ReplayAsync(letter)).Succeeded);
    });

    [Fact]
    public void F4_replay_whose_lease_lapses_before_the_call_makes_none_and_can_be_repeated()
    {
        var records = new DoubtfulCoordinator(new() { Scheduler = _script.Scheduler });
        ScriptedBook.Run(_script, async book =>
        {
            var letter = await AddLetterAsync(book);
            _script.FailWith(_ => null);
            _script.Asked = _ => records.IsSure = false; // the call has its slot by then

            var refusal = await Assert.ThrowsAnyAsync<DaybookException>(
                () => book.Book.LocalLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version).AsTask());

            Assert.Equal(ErrorCode.NotOwner, refusal.Code);
            Assert.Single(_script.Calls);
            _script.Asked = _ => { };
            records.IsSure = true;
            Assert.True((await book.Book.ReplayAsync(letter)).Succeeded);
            Assert.Equal([1, 2], _script.Calls.Select(call => call.Context.Attempt));
        }, builder => builder.UseCoordinator(_ => new(records)).AddReaction<Scripted>());
    }

    private async Task<DeadLetter> AddLetterAsync(ScriptedBook book)
    {
        _script.FailWith(_ => new InvalidOperationException("Declined."));
        await book.PassedAsync(await book.OpenWalletAsync("a"));
        await book.ReopenAsync(); // records the progress
        return Assert.Single(await book.Book.DeadLetters.ListAsync());
    }

    private async Task InterruptReplayAsync(ScriptedBook book, DeadLetter letter, bool crashes)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(1), _script.Scheduler.Time);
        _script.React = (_, token) =>
        {
            book.Records.IsDead = crashes;
            return _script.PassAsync(1000, token);
        };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => book.Book.DeadLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version, late.Token).AsTask());
        await _script.PassAsync(1);
        _script.FailWith(_ => null);
    }
}
