using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;
using static Daybook.Core.Tests.Names.Releases;
using static Daybook.Core.Tests.Names.RenamedTimerTests;

namespace Daybook.Core.Tests.Names;

/// <summary>A release has another name for a reaction, or for one of its steps.</summary>
public sealed class RenamedReactionTests
{
    private readonly Releases _book = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renamed_reaction_with_a_backlog_is_refused_and_a_rollback_is_not(bool isOfEarlierDaybook)
    {
        await LeaveBacklogAsync<Mail>();
        if (isOfEarlierDaybook)
            await _book.ForgetNamesAsync();

        await _book.RefuseThenAcceptAsync(Of<Post>, "'mail' is gone, 'post' is new", "has unhandled events", "reactions retire mail");

        await RunAsync(Without(), new Hold("b"));
        await RunAsync(Of<Mail>());
    }

    [Fact]
    public async Task Reaction_can_be_replaced_once_it_is_retired()
    {
        await LeaveBacklogAsync<Mail>();
        await using (var between = await Without().OpenAsync())
            await between.Admin.RetireReactionAsync("mail");
        await RunAsync(Of<Post>());
    }

    [Fact]
    public async Task Reaction_that_has_caught_up_can_be_renamed_unless_events_would_be_handled_twice()
    {
        await using (var first = await Of<Mail>().OpenAsync())
        {
            await CatchUpAsync(first, "mail");
            await _book.RefuseAsync(Of<Post>(), "the previous release is still running");
        }
        await _book.RefuseAsync(Of<PostFromBeginning>(), "would handle the old one's events again");
        await RunAsync(Of<Post>());
    }

    [Fact]
    public async Task Reaction_can_be_added_next_to_one_with_a_backlog()
    {
        await LeaveBacklogAsync<Mail>();
        Assert.DoesNotContain("is gone", await RunAsync(Of<Mail>().AddReaction<Post>()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Renamed_step_with_a_backlog_is_refused_and_a_rollback_is_reported()
    {
        await LeaveBacklogAsync<Mail>();
        await _book.RefuseThenAcceptAsync(Of<MailWithNamedStep>, "sends 'Buy' as the step 'buy' instead of ''");

        await RunAsync(Without(), new Hold("b"));
        Assert.Contains("as the step '' instead of 'buy'", await RunAsync(Of<Mail>()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Step_can_be_renamed_once_the_reaction_has_caught_up()
    {
        await using (var first = await Of<Mail>().OpenAsync())
            await CatchUpAsync(first, "mail");
        Assert.DoesNotContain("as the step", await RunAsync(Of<MailWithNamedStep>()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Step_can_be_added_despite_a_backlog()
    {
        await LeaveBacklogAsync<Mail>();
        Assert.DoesNotContain("as the step", await RunAsync(Of<MailWithTwoSteps>()), StringComparison.Ordinal);
    }

    private static async Task CatchUpAsync(Book book, string reaction)
    {
        var accepted = Assert.IsType<Outcome.Accepted>(await book.Send(new Hold("a")));
        await book.Projections.WaitForAsync(ProjectionId.ReactionPrefix + reaction, accepted.Position);
    }

    private async Task LeaveBacklogAsync<TReaction>()
        where TReaction : class, IReaction
    {
        await RunAsync(Of<TReaction>());
        await RunAsync(Without(), new Hold("a"));
    }

    private DaybookBuilder Without() => _book.Builder().AddHandlers(typeof(Dropped));

    private DaybookBuilder Of<TReaction>()
        where TReaction : class, IReaction => Without().AddReaction<TReaction>();

    [Reaction("mail")]
    private class Mail : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync(new Buy(context.Recorded.Stream.Key), cancellationToken: cancellationToken);
    }

    [Reaction("post")]
    private sealed class Post : Mail;

    [Reaction("post", Start = ReactionStart.Beginning)]
    private sealed class PostFromBeginning : Mail;

    [Reaction("mail")]
    private sealed class MailWithNamedStep : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await SendAsync(context, "buy", cancellationToken);

        private static async Task SendAsync(ReactionContext context, string step, CancellationToken cancellationToken)
        {
            await Task.Yield();
            await context.SendAsync(new Buy(context.Recorded.Stream.Key), step, cancellationToken: cancellationToken);
        }
    }

    [Reaction("mail")]
    private sealed class MailWithTwoSteps : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await context.SendAsync(new Buy("first"), "first", cancellationToken: cancellationToken);
            await context.SendAsync(new Buy(context.Recorded.Stream.Key), cancellationToken: cancellationToken);
        }
    }
}
