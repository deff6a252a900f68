using Daybook.Core.Features;
using Daybook.Core.Tests.Tenants;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Removals;

/// <summary>A deletion drops no work in silence.</summary>
[Slow]
public sealed class UnhandledWorkTests
{
    private static readonly Join s_ann = new("ann", "ann@example.org", "red");
    private static readonly Join s_bob = new("bob", "bob@example.org", "red");
    private static readonly StreamId[] s_annOnly = [new("member/ann")];
    private static readonly RemovalOptions s_force = new() { Force = true };
    private static readonly EventFilter s_scores = new() { Types = ["club.scored"] };

    private readonly Desk _desk = new();

    [Theory, InlineData(false), InlineData(true)]
    public void Deletion_waits_for_a_reaction_that_is_retrying(bool ofTenant) => _desk.Run(async club =>
    {
        _desk.Work = _ => throw new TimeoutException("The service is down.");
        await club.AcceptAsync(club.North, s_ann, new Reward("ann", 1));
        var deleting = DeleteAsync(club, ofTenant, new());
        await club.PassAsync(5);
        Assert.False(deleting.IsCompleted);

        _desk.Work = _ => Task.CompletedTask;
        await deleting;

        Assert.Equal(1, _desk.Done);
        Assert.Equal([-1], await ClubBook.PointsAsync("ann", club.North));
    });

    [Fact]
    public void Deletion_waits_for_all_steps_of_a_saga_that_needs_the_aggregate() => _desk.Run(async club =>
    {
        List<Outcome> steps = [];
        _desk.Work = async context =>
        {
            await club.PassAsync(1);
            if (context.Event is Scored { Points: < 4 } scored)
                steps.Add(await context.Book.SendAsync(new Reward("ann", scored.Points + 1), club.NewId()));
        };
        await club.AcceptAsync(club.Book, s_ann, new Reward("ann", 1));

        await club.Book.Admin.DeleteAggregatesAsync(s_annOnly);

        Assert.Equal([true, true, true], steps.Select(step => step is Outcome.Accepted));
    });

    [Theory]
    [InlineData(false, "makes no progress"), InlineData(false, "is parked"), InlineData(false, "is paused"), InlineData(true, "is parked")]
    public void Stopped_reaction_refuses_a_deletion_unless_it_is_forced(bool ofTenant, string why) => _desk.Run(async club =>
    {
        _desk.Work = _ => throw (why == "is parked" ? new InvalidOperationException("A bug.") : new TimeoutException("It is down."));
        if (why == "is paused")
            await club.Book.Admin.PauseConsumerAsync("reaction:clerk");
        await club.AcceptAsync(club.North, s_ann, new Reward("ann", 1));
        await club.PassAsync(5);

        var refusal = await ClubBook.FailsAsync(ErrorCode.InvalidArgument, DeleteAsync(club, ofTenant, new()));

        Assert.StartsWith($"Reaction 'clerk' {why}", refusal.Message, StringComparison.Ordinal);
        await club.AcceptAsync(club.North, new Reward("ann", 1));
        Assert.Contains(await DeleteAsync(club, ofTenant, s_force), each => each.StartsWith("Reaction 'clerk'", StringComparison.Ordinal));
        Assert.Equal([-1], await ClubBook.PointsAsync("ann", club.North));
    });

    [Fact]
    public void Stopped_reaction_does_not_hold_events_that_do_not_concern_it() => _desk.Run(async club =>
    {
        await club.Book.Admin.PauseConsumerAsync("reaction:clerk");
        await club.AcceptAsync(club.Book, s_ann, s_bob, new Reward("bob", 1));

        await club.Book.Admin.DeleteAggregatesAsync([.. s_annOnly, new("squad/red")]);

        Assert.Equal([-1], await ClubBook.PointsAsync("ann", club.Book));
    });

    [Fact]
    public void Reaction_can_delete_the_aggregate_of_its_own_event() => _desk.Run(async club =>
    {
        _desk.Work = context => context.Book.Admin.DeleteAggregatesAsync([context.Recorded.Stream]).AsTask();
        await club.AcceptAsync(club.North, s_ann, new Reward("ann", 1));

        await club.PassAsync(5);

        Assert.Equal([-1], await ClubBook.PointsAsync("ann", club.North));
        Assert.Empty(await club.Book.Client.Removals.ListAsync(default));
        Assert.DoesNotContain(club.Book.Projections.Status, status => status.State != ProjectionState.Running);
    });

    [Fact]
    public void Event_that_arrives_after_the_check_is_handled_before_it_is_deleted() => _desk.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann);
        var client = new DeletionClient(club.Book.Client, default);
        var plan = client.Plan(s_annOnly, user: null, force: false);
        var report = await client.SurveyAsync(plan, default);
        await club.PassAsync(1);
        var back = club.Now.AddSeconds(3);
        _desk.Work = _ => club.Now < back ? throw new TimeoutException("The service is down.") : Task.CompletedTask;
        await club.AcceptAsync(club.Book, new Reward("ann", 1));

        await client.PlaceAsync(plan, default);
        await client.WaitAsync(plan, report, default);

        Assert.Equal(1, _desk.Done);
    });

    [Theory, InlineData(false), InlineData(true)]
    public void Late_event_of_a_parked_reaction_keeps_the_deletion_unfinished(bool forces) => _desk.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann);
        var client = new DeletionClient(club.Book.Client, default);
        var plan = client.Plan(s_annOnly, user: null, force: false);
        await club.PassAsync(1);
        _desk.Work = _ => throw new InvalidOperationException("A bug.");
        await club.AcceptAsync(club.Book, new Reward("ann", 1));

        await client.PlaceAsync(plan, default);
        await club.PassAsync(30);

        var stuck = Assert.Single(await club.Book.Client.Removals.ListAsync(default));
        Assert.Contains("Reaction 'clerk' is parked", stuck.Error, StringComparison.Ordinal);
        _desk.Work = _ => Task.CompletedTask;
        if (!forces)
            club.Book.Projections.Retry("reaction:clerk", club.Book.Client.Partitions.Map.Of(s_annOnly[0]));
        await club.Book.Admin.DeleteAggregatesAsync(s_annOnly, new RemovalOptions { Force = forces });
        Assert.Equal(forces ? 0 : 1, _desk.Done);
    });

    [Fact]
    public void Late_event_does_not_hold_the_deletion_that_its_own_reaction_waits_for() => _desk.Run(async club =>
    {
        _desk.Work = async context =>
        {
            var client = new DeletionClient(club.Book.Client, default);
            var plan = client.Plan(s_annOnly, user: null, force: false);
            await club.PassAsync(1);
            await context.Book.SendAsync(new Reward("ann", 2), club.NewId());
            await client.PlaceAsync(plan, default);
            await club.Book.Client.Removals.WaitAsync(plan.ToOrder().Id, default);
        };
        await club.AcceptAsync(club.Book, s_ann, new Reward("ann", 1));

        await club.PassAsync(25);

        Assert.Equal([-1], await ClubBook.PointsAsync("ann", club.Book));
        Assert.Empty(await club.Book.Client.Removals.ListAsync(default));
    });

    [Fact]
    public void Busy_tenant_has_all_accepted_commands_handled_before_it_is_deleted()
    {
        var desk = new Desk();
        desk.Run(async club =>
        {
            desk.Work = _ => club.PassAsync(TimeSpan.FromMilliseconds(100));
            await club.AcceptAsync(club.North, s_ann, new Reward("ann", 1));
            var accepted = 1;

            var deleting = club.Book.Admin.DeleteTenantAsync("north").AsTask();
            await Assert.ThrowsAsync<DaybookException>(async () =>
            {
                for (; ; accepted++)
                {
                    await club.AcceptAsync(club.North, new Reward("ann", 1));
                    await club.PassAsync(TimeSpan.FromMilliseconds(30));
                }
            });
            await deleting;

            Assert.InRange(accepted, 2, int.MaxValue);
            Assert.Equal(accepted, desk.Done);
        });
    }

    [Fact]
    public void Tenant_is_active_again_if_its_last_event_refuses_the_deletion() => _desk.Run(async club =>
    {
        _desk.Work = _ => _desk.Done == 0 ? club.PassAsync(2) : throw new InvalidOperationException("A bug.");
        await club.AcceptAsync(club.North, s_ann, new Reward("ann", 1));
        var deleting = club.Book.Admin.DeleteTenantAsync("north").AsTask();
        await club.PassAsync(1);
        await club.AcceptAsync(club.North, new Reward("ann", 1));

        await ClubBook.FailsAsync(ErrorCode.InvalidArgument, deleting);

        await club.AcceptAsync(club.North, new Reward("ann", 1));
    });

    [Fact]
    public void Subscription_without_a_subscriber_refuses_a_deletion_and_its_own_loop_does_not() => _desk.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, new Reward("ann", 1));
        await foreach (var _ in club.Book.Streams.SubscribeAsync("scores", s_scores))
            break;
        var refusal = await ClubBook.FailsAsync(
            ErrorCode.InvalidArgument, club.Book.Admin.PreviewAggregateDeletionAsync(s_annOnly).AsTask());
        Assert.StartsWith("Subscription 'scores' has no subscriber", refusal.Message, StringComparison.Ordinal);

        await foreach (var delivered in club.Book.Streams.SubscribeAsync("scores", s_scores))
        {
            await club.Book.Admin.DeleteAggregatesAsync([delivered.Recorded.Stream]);
            break;
        }

        Assert.Equal([-1], await ClubBook.PointsAsync("ann", club.Book));
    });

    [Theory, InlineData(false), InlineData(true)]
    public void Result_lists_the_letters_and_timers_that_go(bool ofTenant)
    {
        var desk = new Desk { MaxAttempts = 1, Then = GiveUp.DeadLetter, Work = _ => throw new IOException("No mail.") };
        desk.Run(async club =>
        {
            await club.AcceptAsync(club.North, s_ann, s_bob, new Reward("ann", 1), new Reward("ann", 2), new Pledge("bob", "ann", 3));

            var removed = ofTenant ? (await club.Book.Admin.DeleteTenantAsync("north", new RemovalOptions())).Removed
                : (await club.North.Admin.DeleteAggregatesAsync(s_annOnly)).Removed;

            Assert.Equal(["Dead letters of 'clerk': 2.", $"Timers that would send '{typeof(Give)}': 1."], removed);
            Assert.Empty(await club.Book.DeadLetters.ListAsync());
        });
    }

    private static async Task<IReadOnlyList<string>> DeleteAsync(ClubBook club, bool ofTenant, RemovalOptions options) => ofTenant
        ? (await club.Book.Admin.DeleteTenantAsync("north", options)).Unreachable
        : (await club.North.Admin.DeleteAggregatesAsync(s_annOnly, options)).Unreachable;
}
