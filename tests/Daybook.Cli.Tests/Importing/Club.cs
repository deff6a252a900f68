using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;

namespace Daybook.Cli.Tests.Importing;

/// <summary>An application in which a timer that fires twice shows: on the day that it was set, its command records nothing.</summary>
internal static class Club
{
    public static DaybookBuilder Register(DaybookBuilder builder) => builder.AddHandlers(typeof(MemberHandlers)).AddTimers();

    /// <summary>Gives Ann timers that have fired, were cancelled, were replaced and are pending. Cy is forgotten.</summary>
    public static async Task FillAsync(Book book, string tenant)
    {
        var scope = book.ForTenant(tenant);
        var ends = await CountEndsAsync(book);
        foreach (var member in new[] { "ann", "bob", "cy" })
            await SendAsync(scope, new Join(member, $"{member}@example.org"));
        await SendAsync(scope, new Meet("ann", "bob"));
        await SendAsync(scope, new Meet("cy", "ann"));
        foreach (var (timer, minutes) in new[] { ("fired", 0), ("cancelled", 10), ("pending", 20), ("pending", 30) })
            await SendAsync(scope, new Remind("ann", timer, minutes));
        await SendAsync(scope, new Silence("ann", "cancelled"));
        await Wait.UntilAsync(async () => await CountEndsAsync(book) > ends, "the first timer ended");
        using (book.EnterTenant(tenant))
            await book.PersonalData.ForgetAsync(StreamId.For("member", "cy"));
    }

    public static async Task SendAsync<TCommand>(IDaybook scope, TCommand command)
        where TCommand : notnull => Assert.IsType<Outcome.Accepted>(await scope.SendAsync(command, new CommandId(Guid.NewGuid())));

    private static ValueTask<int> CountEndsAsync(Book book) => book.Streams.ReadAllAsync(filter: new() { IncludesEngineEvents = true })
        .CountAsync(e => e.Recorded.Type == "daybook.timers-ended.v1" && e.Recorded.Data.Span.IndexOf("[{"u8) >= 0);

    internal sealed record Join(string Member, [PersonalData] string? Email);

    internal sealed record Meet(string Left, string Right);

    internal sealed record Remind(string Member, string Timer, int Minutes);

    internal sealed record Silence(string Member, string Timer);

    internal sealed record Ring(string Member, string Timer, DateTimeOffset QuietUntil);

    [EventType("club.joined")]
    internal sealed record Joined([PersonalData] string? Email);

    [EventType("club.met")]
    internal sealed record Met([Tag("member")] string Left, [Tag("member")] string Right);

    [EventType("club.rang")]
    internal sealed record Rang(string Timer);

    internal sealed record Member([Unique("email-taken")] string? Email, string History)
    {
        public static Member Create(Joined e) => new(e.Email, "");

        public Member Apply(Met e) => this with { History = $"{History} {e.Left}+{e.Right}" };

        public Member Apply(Rang e) => this with { History = $"{History} {e.Timer}" };
    }

    internal static class MemberHandlers
    {
        public static Decision Handle(Join c, Member? member) => Decision.Emit(new Joined(c.Email));

        public static Decision Handle(Meet c, Member left, Member right) => Decision.Emit(new Met(c.Left, c.Right));

        public static Decision Handle(Remind c, Member member, CommandContext context) => Decision.On(c.Member)
            .Schedule(new Ring(c.Member, $"{c.Timer}{c.Minutes}", context.Time.AddHours(12)), context.Time.AddMinutes(c.Minutes), c.Timer);

        public static Decision Handle(Silence c, Member member) => Decision.On(c.Member).Cancel(c.Timer);

        public static Decision Handle(Ring c, Member member, CommandContext context) =>
            context.Time < c.QuietUntil ? Decision.Nothing : Decision.Emit(new Rang(c.Timer));
    }

    internal sealed class Mailbox : ConcurrentQueue<string>;

    [Reaction("welcome")]
    internal sealed class Welcome(Mailbox sent) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Joined;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            sent.Enqueue($"{context.Recorded.Metadata.Tenant} {((Joined)context.Event).Email}");
            return default;
        }
    }

    internal sealed class Tomorrow : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(1);
    }
}
