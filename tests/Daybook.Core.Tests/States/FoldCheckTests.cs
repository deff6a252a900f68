using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.States;

public sealed class FoldCheckTests
{
    [Fact]
    public async Task Event_that_folds_differently_once_it_is_stored_is_refused_with_the_member_that_differs()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers))
            .Register(model => model.ChecksFolds = true).OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Invite("a", "Bob")));
        Assert.Equal(ErrorCode.HandlerFailed, refused.Code);
        Assert.Contains("'HasBob'", refused.Message, StringComparison.OrdinalIgnoreCase);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Invite("a", "bob")));
    }

    [EventType("fold-check.invited")]
    public sealed record Invited(HashSet<string> Names);

    public sealed record Party(bool HasBob)
    {
        public static Party Create(Invited e) => new(e.Names.Contains("bob"));
    }

    public sealed record Invite(string Party, string Name);

    public static class Handlers
    {
        public static Decision Handle(Invite c, Party? party) =>
            Decision.Emit(new Invited(new HashSet<string>(StringComparer.OrdinalIgnoreCase) { c.Name }));
    }
}
