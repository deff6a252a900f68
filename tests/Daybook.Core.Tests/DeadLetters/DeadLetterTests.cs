using Daybook.Core.Operations;
using Daybook.Core.Rpc;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Remote;
using Daybook.Core.Tests.Subjects;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.DeadLetters;

public sealed class DeadLetterTests
{
    private readonly Billing _billing = new();

    [Fact]
    public async Task Event_that_is_given_up_on_is_listed_counted_and_logged_and_the_next_one_is_handled()
    {
        await using var book = await _billing.OpenAsync();

        var letter = await book.ChargeAsync("a", failures: 1);

        var recorded = await book.Streams.ReadAsync(letter!.Stream).LastAsync();
        Assert.Equal((Charge.Name, 2, "test.changed", 1, "InvalidOperationException: Declined in attempt 1."),
            (letter.Reaction, letter.Version.Value, letter.Type, letter.Attempts, letter.Error));
        Assert.Equal(IdempotencyId.Of(Charge.Name, recorded).Value, letter.Id);
        Assert.Null(await book.ChargeAsync("a", failures: 0));
        Assert.Equal(recorded.Position.Partition, Assert.Single(book.Projections.Status, status => status.DeadLetters == 1).Partition);
        Assert.Equal([letter], await book.DeadLetters.ListAsync("reaction:charge"));
        Assert.Empty(await book.DeadLetters.ListAsync("other"));
        Assert.Contains("Warning: Reaction 'charge' dead-lettered version 2 of stream 'wallet/a' after 1 attempts: " +
            "InvalidOperationException: Declined in attempt 1.",
            _billing.Log.Lines);
    }

    [Fact]
    public async Task Failed_replay_updates_the_letter_and_a_successful_one_removes_it_also_after_a_restart()
    {
        DeadLetter? letter;
        await using (var first = await _billing.OpenAsync())
        {
            letter = await first.ChargeAsync("a", failures: 2);
            Assert.Equal("InvalidOperationException: Declined in attempt 2.", (await first.ReplayAsync(letter)).Error);
        }
        await using var book = await _billing.OpenAsync();
        await book.Jobs.IdleAsync();
        Assert.Equal(1, book.CountedLetters());
        var updated = Assert.Single(await book.DeadLetters.ListAsync());
        Assert.Equal((2, "InvalidOperationException: Declined in attempt 2."), (updated.Attempts, updated.Error));

        Assert.True((await book.ReplayAsync(letter)).Succeeded);

        Assert.Equal(3, await book.ReceiptOfAsync(letter));
        Assert.Empty(await book.DeadLetters.ListAsync());
        Assert.Equal(0, book.CountedLetters());
        Assert.True((await book.ReplayAsync(letter)).Succeeded); // a caller that has missed the response asks again
        Assert.Single(_billing.Log.Lines, line => line.EndsWith("was replayed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Dropped_letter_is_gone_without_an_effect()
    {
        await using var book = await _billing.OpenAsync();
        var letter = await book.ChargeAsync("a", failures: 1);

        Assert.True(await book.DropAsync(letter));

        Assert.Empty(await _billing.EntriesAsync());
        Assert.Equal(0, book.CountedLetters());
        Assert.False(await book.DropAsync(letter));
        Assert.Equal(ErrorCode.InvalidArgument, (await Assert.ThrowsAsync<DaybookException>(() => book.ReplayAsync(letter))).Code);
        Assert.Null(await book.ReceiptOfAsync(letter));
    }

    [Fact]
    public async Task Letter_of_a_reaction_that_was_removed_can_only_be_dropped()
    {
        await using (var first = await _billing.OpenAsync())
            await first.ChargeAsync("a", failures: 1);
        await using var book = await _billing.OpenAsync(builder => builder);
        var letter = Assert.Single(await book.DeadLetters.ListAsync());

        Assert.Equal(ErrorCode.UnknownType, (await Assert.ThrowsAsync<DaybookException>(() => book.ReplayAsync(letter))).Code);
        Assert.True(await book.DropAsync(letter));
    }

    [Fact]
    public async Task Letters_are_still_counted_and_replayed_after_the_reaction_was_changed_to_park()
    {
        await using (var first = await _billing.OpenAsync())
            await first.ChargeAsync("a", failures: 1);
        await using var book = await _billing.OpenAsync(builder => builder.AddReaction<ParkingCharge>());

        await _billing.Time.SkipUntilAsync(() => book.CountedLetters() == 1, "the letter is counted");

        Assert.True((await book.ReplayAsync(Assert.Single(await book.DeadLetters.ListAsync()))).Succeeded);
    }

    [Fact]
    public async Task Event_that_is_given_up_on_again_leaves_its_letter_as_it_is()
    {
        await using var book = await _billing.OpenAsync();
        var letter = await book.ChargeAsync("a", failures: 1);
        var recorded = await book.Streams.ReadAsync(letter!.Stream).LastAsync();

        await book.LocalLetters.AddAsync(Charge.Name, recorded, 7, new TimeoutException(), default);
        Assert.Equal([letter], await book.DeadLetters.ListAsync());

        await book.ReplayAsync(letter);
        await book.LocalLetters.AddAsync(Charge.Name, recorded, 7, new TimeoutException(), default);
        Assert.Empty(await book.DeadLetters.ListAsync());
    }

    [Fact]
    public async Task Letters_are_listed_replayed_dropped_and_counted_from_another_process()
    {
        await using var books = await TwoProcesses.StartAsync(
            typeof(WalletHandlers), typeof(WalletHandlers), builder => builder.AddReaction<Charge>());
        var (here, wallet, there) = (books[0], TwoProcesses.KeyIn(1, "wallet"), new PartitionId(1));
        var (first, second) = (await here.ChargeAsync(wallet, failures: 2), await here.ChargeAsync(wallet, failures: 1));

        Assert.Equal([first!, second!], await here.Client.Partitions.QueryAsync(new DeadLettersQuery(there, Charge.Name), default));
        Assert.Equal(2, Assert.Single((await here.Client.Partitions.QueryAsync(new StatusQuery(there), default)).Projections).DeadLetters);
        Assert.Equal("InvalidOperationException: Declined in attempt 2.", (await here.ReplayAsync(first)).Error);
        Assert.True((await here.ReplayAsync(first)).Succeeded);
        Assert.True(await here.DropAsync(second));

        Assert.Equal(3, await here.ReceiptOfAsync(first));
        Assert.Equal(0, books[1].CountedLetters());
    }

    [Fact]
    public async Task Letter_holds_no_personal_data_and_is_replayed_without_that_of_a_forgotten_person()
    {
        var shop = new Shop();
        await using var book = await shop.OpenAsync(builder => builder.AddReaction<Greeting>());
        var registered = (Outcome.Accepted)await book.Send(new Register("ann", "Annabel", "Bonn"));
        await book.Projections.WaitForAsync("reaction:greeting", registered.Position);

        var letter = Assert.Single(await book.DeadLetters.ListAsync());
        Assert.Equal("InvalidOperationException: Nobody is called ***.", letter.Error);
        Assert.Equal("InvalidOperationException: Nobody is called ***.", (await book.ReplayAsync(letter)).Error);

        await book.PersonalData.ForgetAsync(Shop.Ann);
        Assert.True((await book.ReplayAsync(letter)).Succeeded);
    }

    [Reaction(Charge.Name)]
    private sealed class ParkingCharge : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    [Reaction("greeting")]
    private sealed class Greeting : IReaction
    {
        public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Registered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            context.Event is Registered { Name: { } name } ? throw new InvalidOperationException($"Nobody is called {name}.") : default;
    }
}
