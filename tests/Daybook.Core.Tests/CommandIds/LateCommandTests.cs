using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>An attempt that has missed its deadline may still send commands. They too have one effect at any age.</summary>
public sealed class LateCommandTests
{
    private const int Trigger = 7;

    [Fact]
    public async Task J5_attempt_that_outlives_its_deadline_finds_an_old_payment()
    {
        await using var busy = new BusyBook { Model = builder => builder.AddReaction<FailingBonus>() };
        await busy.OpenAsync();
        await busy.Book.Send(new Change("b", Trigger));
        await ParkedAsync();
        await busy.PushOutAsync();
        busy.Time.Pass(TimeSpan.FromDays(30));
        await busy.SettleAsync();

        busy.Model = builder => builder.AddReaction<SlowBonus>();
        await busy.OpenAsync();
        await ParkedAsync();
        SlowBonus.Answered.SetResult();
        Assert.IsType<Outcome.Accepted>(await SlowBonus.Paid.Task);
        Assert.Equal(100, await busy.Book.AmountOf("a"));

        Task ParkedAsync() => Wait.UntilAsync(
            () => busy.Book.Projections.Status.Any(status => status.State == ProjectionState.Parked), "the reaction has failed");
    }

    [Reaction("bonus")]
    private sealed class FailingBonus : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed { By: Trigger };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await context.SendAsync(new Change("a", 100), cancellationToken: cancellationToken);
            throw new InvalidOperationException("The mail cannot be sent.");
        }
    }

    /// <summary>Ignores its token, and pays when a slow service has answered.</summary>
    [Reaction("bonus")]
    private sealed class SlowBonus : IReaction
    {
        public static TaskCompletionSource Answered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public static TaskCompletionSource<Outcome> Paid { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TimeSpan Deadline => TimeSpan.FromMilliseconds(1);

        public bool IsTransient(Exception error) => false;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed { By: Trigger };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await Answered.Task;
            Paid.TrySetResult(await context.SendAsync(new Change("a", 100), cancellationToken: CancellationToken.None));
        }
    }
}
