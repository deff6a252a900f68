using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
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
    public async Task Removed_reaction_with_a_backlog_is_refused_and_a_rollback_is_not()
    {
        await RunAsync(Without());
        await using (var book = await Of<FailingAfterStep>().AddReaction<Post>().OpenAsync())
        {
            await book.Send(new Hold("a"));
            await ErrorAsync(book, "after its step");
        }

        await _book.RefuseAsync(Of<Post>(), "'mail' is gone, and has unhandled events", "reactions retire mail");
        await RunAsync(Without());
    }

    [Fact]
    public async Task Removed_reaction_can_leave_its_backlog_if_that_is_accepted()
    {
        await using (var book = await Of<FailingAfterStep>().OpenAsync())
        {
            await book.Send(new Hold("a"));
            await ErrorAsync(book, "after its step");
        }

        await _book.RefuseThenAcceptAsync(Without, "'mail' is gone, and has unhandled events");
    }

    [Fact]
    public async Task Process_without_handlers_opens_despite_a_backlog_and_does_not_excuse_a_later_removal()
    {
        await using (var book = await Of<FailingAfterStep>().OpenAsync())
        {
            await book.Send(new Hold("a"));
            await ErrorAsync(book, "after its step");
        }

        await RunAsync(_book.Builder());

        await _book.RefuseAsync(Without(), "'mail' is gone, and has unhandled events");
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
    public async Task Step_that_is_renamed_and_sent_as_an_object_is_refused_but_one_that_keeps_its_name_is_not()
    {
        await LeaveBacklogAsync<MailWithNamedStep>();
        await _book.RefuseAsync(Of<MailWithObject>(), "sends a command as the step 'any' instead of 'buy'");
        Assert.DoesNotContain("as the step", await RunAsync(Of<MailWithSameStep>()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rollback_of_a_renamed_step_parks_at_the_event_whose_command_was_sent()
    {
        await RunAsync(Of<Selling>());
        await using (var renamed = await Of<FailingAfterStep>().OpenAsync())
        {
            await renamed.Send(new Hold("a"));
            await ErrorAsync(renamed, "after its step");
        }
        await RunAsync(Of<Selling>());

        await using var book = await Of<Selling>().OpenAsync();

        await ErrorAsync(book, "has sent a command for this event as the step 'buy'");
        Assert.Equal(2, (await book.ReadAsync<Seat>("a")).Version.Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Rollback_of_a_renamed_reaction_waits_until_it_is_told_whether_both_are_the_same(bool areSame)
    {
        await RunAsync(Of<Selling>());
        await using (var renamed = await Of<Sales>().OpenAsync())
            await CatchUpAsync(renamed, "sales");
        string error;
        await using (var book = await Of<Selling>().OpenAsync())
        {
            error = await ErrorAsync(book, "'sales' has run in place of 'mail'");
            Assert.Equal(2, (await book.ReadAsync<Seat>("a")).Version.Value);
            if (!areSame)
                await book.Admin.RetireReactionAsync("sales");
        }

        await using var next = await (areSame ? Accepting(Of<Selling>(), error) : Of<Selling>()).OpenAsync();
        await CatchUpAsync(next, "mail");

        Assert.Equal(areSame ? 3 : 4, (await next.ReadAsync<Seat>("a")).Version.Value);
    }

    [Fact]
    public async Task Reaction_that_ran_next_to_another_is_not_held_by_it()
    {
        await RunAsync(Of<Mail>());
        await RunAsync(Of<Post>());
        await RunAsync(Of<Mail>().AddReaction<Post>());
        await using (var other = await Of<Post>().OpenAsync())
            await CatchUpAsync(other, "post");

        await using var book = await Of<Mail>().OpenAsync();
        await CatchUpAsync(book, "mail");

        Assert.All(book.Projections.Status, status => Assert.Null(status.Error));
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

    private static async Task<string> ErrorAsync(Book book, string cause)
    {
        string? error = null;
        await Wait.UntilAsync(() => (error = book.Projections.Status.Select(status => status.Error)
            .FirstOrDefault(each => each?.Contains(cause, StringComparison.Ordinal) == true)) is not null, cause);
        return error!;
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
    private sealed class MailWithObject : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync<object>(new Buy("a"), "any", cancellationToken: cancellationToken);
    }

    [Reaction("mail")]
    private sealed class MailWithSameStep : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync<object>(new Buy("a"), "buy", cancellationToken: cancellationToken);
    }

    /// <summary>Adds one event to a seat after its first.</summary>
    [Reaction("mail")]
    private class Selling : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected is { Body: Touched, Recorded.Version.Value: 1 };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync(new Buy("a"), cancellationToken: cancellationToken);
    }

    [Reaction("sales")]
    private sealed class Sales : Selling;

    [Reaction("mail")]
    private sealed class FailingAfterStep : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected is { Body: Touched, Recorded.Version.Value: 1 };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await context.SendAsync(new Buy("a"), "buy", cancellationToken: cancellationToken);
            throw new InvalidOperationException("It fails after its step.");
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
