using Daybook.Core.Tests.Timers;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A behavior rejects the command that a reaction sends.</summary>
public sealed class RejectedStepTests
{
    private const string Name = "reaction:buyer";

    [Fact]
    public void Reaction_parks_before_its_next_step_and_sends_both_after_a_retry() => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, "no-user");
        await book.SendAsync(new Hold("a1", "ann"));
        await book.WaitAsync(1);
        Assert.Equal(ProjectionState.Parked, book.StatusOf(Name).State);
        Assert.Matches("A behavior rejected .*'Buy' as 'no-user'.*ExpectRejections", book.StatusOf(Name).Error);
        Assert.Empty(book.Notes);

        book.Gate.Before = (_, _) => Task.FromResult<string?>(null);
        book.Book.Projections.Retry(Name, default);
        await book.WaitAsync(1);

        Assert.Equal(["accepted", "taken"], book.Notes);
    });

    [Theory, InlineData(null), InlineData("north")]
    public void Expected_rejection_is_the_outcome_of_every_redelivery(string? tenant) => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, "fraud");
        IDaybook scoped = tenant is null ? book.Book : book.Book.ForTenant(tenant);
        await scoped.SendAsync(new Hold("a1", "mallory"), CommandId.From("test", "hold"));
        await book.WaitAsync(1);

        book.Gate.Before = (_, _) => Task.FromResult<string?>(null);
        book.Book.Projections.Retry(Name, default);
        await book.WaitAsync(1);

        Assert.Equal(["fraud", "fraud"], book.Notes);
        Assert.False((await scoped.ReadAsync<Seat>("a1")).State!.IsBought);
    });

    private static Task OpenAsync(SimulatedBook book, string reason)
    {
        book.Gate.Before = (command, _) => Task.FromResult(command is Buy ? reason : null);
        return book.OpenAsync(builder => builder.AddHandlers(typeof(SeatHandlers)).AddTimers().AddBehavior<Gate>().AddReaction<Buyer>());
    }

    /// <summary>Buys what is held, and then tries to hold it, which the handler rejects. It fails after a fraud.</summary>
    [Reaction("buyer")]
    private sealed class Buyer(List<string> notes) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Held;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            var seat = context.Recorded.Stream.Key;
            context.ExpectRejections("fraud");
            Note(await context.SendAsync(new Buy(seat), cancellationToken: cancellationToken));
            if (notes[^1] == "fraud")
                throw new InvalidOperationException("The compensation has failed.");
            Note(await context.SendAsync(new Hold(seat, "eve"), "again", cancellationToken: cancellationToken));
        }

        private void Note(Outcome outcome) => notes.Add((outcome as Outcome.Rejected)?.Reason ?? "accepted");
    }
}
