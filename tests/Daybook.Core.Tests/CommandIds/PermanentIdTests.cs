using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>The commands of reactions and timers have one effect at any age.</summary>
public sealed class PermanentIdTests : IAsyncLifetime
{
    private readonly BusyBook _busy = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Theory, InlineData(false), InlineData(true)]
    public async Task J5_reaction_that_is_resumed_after_years_pays_once(bool dropsOptions)
    {
        _busy.Model = builder => (dropsOptions ? builder.AddBehavior<WithoutOptions>() : builder).AddReaction<Bonus>();
        await _busy.OpenAsync();
        await _busy.Book.Send(new Change("b", Bonus.Trigger));
        await ParkedAsync();
        await AgeAsync();
        Assert.Equal(2, _busy.Runs.Where(run => run.IsExpired).Sum(run => run.Layout.Count));

        await _busy.OpenAsync();
        await ParkedAsync();
        Assert.Equal(110, await _busy.Book.AmountOf("a"));

        Task ParkedAsync() => Wait.UntilAsync(
            () => _busy.Book.Projections.Status.Any(status => status.State == ProjectionState.Parked), "the reaction has failed");
    }

    [Fact]
    public async Task Command_of_a_timer_is_remembered_for_ever_and_shows_no_header()
    {
        _busy.Model = builder => builder.AddHandlers(typeof(LaterHandlers)).AddTimers();
        await _busy.OpenAsync();
        await _busy.Book.Send(new Later("b"));
        await Wait.UntilAsync(async () => await _busy.Book.AmountOf("a") != 0, "the timer has fired");
        await _busy.Book.IdleAsync();
        Assert.Equal(9, await _busy.Book.AmountOf("a"));
        var fired = (await _busy.Book.Streams.ReadAsync(new StreamId("wallet/a")).LastAsync()).Metadata;
        Assert.Null(fired.Headers);

        await AgeAsync();
        Assert.IsType<Outcome.Accepted>(await _busy.Book.OutcomeOfAsync(fired.CommandId));
        Assert.Null(await _busy.Book.OutcomeOfAsync(CommandId.From("open", "a")));
    }

    [Fact]
    public async Task J5_command_whose_cause_was_stamped_by_a_fast_clock_is_found_after_years()
    {
        await _busy.OpenAsync();
        var (cause, id) = (_busy.Time.GetUtcNow().AddDays(30), Books.NewId());
        var first = await SendAsync();
        await AgeAsync();
        Assert.Equal(1, _busy.Runs.Where(run => run.IsExpired).Sum(run => run.Layout.Count));
        Assert.Equal(first, await SendAsync());

        async Task<Outcome> SendAsync()
        {
            using var caused = CommandCause.Enter(cause);
            return await _busy.Book.SendAsync(new Change("a", 1), id);
        }
    }

    [Fact]
    public async Task Permanent_ids_outlive_truncation_and_are_searched_only_for_old_causes()
    {
        await _busy.OpenAsync();
        var (cause, id) = (_busy.Time.GetUtcNow(), Books.NewId());
        var first = await SendAsync(id);
        await AgeAsync();
        await _busy.TruncateAsync();
        _busy.Options = o => o.CommandFilterBytes = 0;
        await _busy.OpenAsync();
        Assert.Equal(first, await SendAsync(id));

        var expired = _busy.Runs.Where(run => run.IsExpired).Select(run => run.Layout.Ledger).ToHashSet();
        _busy.Ledgers.ThrowFromReads = ledger => expired.Contains(ledger) ? new IOException("It must not be read.") : null;
        cause = _busy.Time.GetUtcNow();
        Assert.IsType<Outcome.Accepted>(await SendAsync(Books.NewId()));
        Assert.IsType<Outcome.Accepted>(await _busy.Book.Send(new Change("a", 1)));

        async Task<Outcome> SendAsync(CommandId each)
        {
            using var caused = CommandCause.Enter(cause);
            return await _busy.Book.SendAsync(new Change("a", 1), each);
        }
    }

    private async Task AgeAsync()
    {
        await _busy.PushOutAsync();
        _busy.Time.Pass(TimeSpan.FromDays(3650));
        await _busy.SettleAsync();
    }

    public sealed record Later(string Wallet);

    public static class LaterHandlers
    {
        public static Decision Handle(Later c, Wallet wallet, CommandContext context) =>
            Decision.Nothing.Schedule(new Change("a", 9), context.Time.AddMilliseconds(2), "later");
    }

    /// <summary>Pays in two ways that carry none of the event's options, and then fails.</summary>
    [Reaction("bonus")]
    private sealed class Bonus : IReaction
    {
        public const int Trigger = 7;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed { By: Trigger };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await context.SendAsync(new Change("a", 100), options: CommandOptions.None, cancellationToken: cancellationToken);
            await context.Book.SendAsync(new Change("a", 10), context.Id.ToCommandId("direct"), cancellationToken: cancellationToken);
            throw new InvalidOperationException("The mail cannot be sent.");
        }
    }

    [Authorizes(false)]
    private sealed class WithoutOptions : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            next(new CommandOptions());
    }
}
