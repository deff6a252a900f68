using Daybook.Hosting.Tests.Http;
using Daybook.Hosting.Tests.Settling;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using static Daybook.Hosting.Tests.Waiting.Laps;

namespace Daybook.Hosting.Tests.Waiting;

public sealed class BackgroundSenderTests
{
    private readonly TaskCompletionSource<IReadOnlyList<string>?[]> _seen = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task Reaction_waits_only_if_it_asks_to() =>
        Assert.Equal([null, ["laps"]], await SeenAsync(book => book.AddReaction<Passing>()));

    [Fact]
    public async Task Projection_that_sends_a_command_does_not_wait_for_itself() =>
        Assert.Equal([null, ["sending"]], await SeenAsync(book => book.AddProjection<Sending, Legs>()));

    [Fact]
    public async Task Timer_waits_only_if_it_asks_to() =>
        Assert.Equal([null, ["laps"]], await SeenAsync(book => book.AddTimers().AddBehavior<Waking>(), new Rest(100, 0)));

    private async Task<IReadOnlyList<string>?[]> SeenAsync(Action<DaybookBuilder> add, Rest? rest = null)
    {
        await using var app = await Gateway.StartAsync(replace: services => services.AddSingleton(_seen),
            book: book => add(AddTo(book).ConfigureProjections(options => options with { ReplyTimeout = TimeSpan.FromHours(1) })));
        await BehindAsync(app.Book, 1, new() { WaitFor = [] });
        if (rest is not null)
            Assert.IsType<Outcome.Accepted>(await app.Book.SendAsync(rest, NewId(), new() { WaitFor = [] }));
        return await _seen.Task.WaitAsync(Wait.Limit);
    }

    /// <summary>Nobody sees the reply to a timer's command, so this sends others from the same call.</summary>
    [Authorizes(false)]
    public sealed class Waking(IServiceProvider services, TaskCompletionSource<IReadOnlyList<string>?[]> seen) : ICommandBehavior
    {
        public async ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
        {
            if (command is Wake)
            {
                var book = services.GetRequiredService<IDaybook>();
                var unasked = await BehindAsync(book, Parks, new() { WaitFor = options.WaitFor });
                seen.TrySetResult([unasked, await BehindAsync(book, 0, new() { WaitFor = ["laps"] })]);
            }
            return await next(options);
        }
    }

    [Reaction("passing")]
    public sealed class Passing(TaskCompletionSource<IReadOnlyList<string>?[]> seen) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Took { Left: 1 };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            seen.TrySetResult([await BehindAsync(context.Book, Parks), await BehindAsync(context.Book, 0, new() { WaitFor = ["laps"] })]);
    }

    [Projection("sending", RepliesWait = true)]
    public sealed class Sending(IServiceProvider services, TaskCompletionSource<IReadOnlyList<string>?[]> seen) : IDocumentProjection<Legs>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Took { Left: 1 } ? ["all"] : [];

        public Legs Apply(string key, Legs? document, ProjectedEvent projected)
        {
            var book = services.GetRequiredService<IDaybook>();
            var sent = Task.WhenAll(BehindAsync(book, 0), BehindAsync(book, 0, new() { WaitFor = ["sending"] }));
            seen.TrySetResult(sent.WaitAsync(Wait.Limit).GetAwaiter().GetResult());
            return new(1);
        }
    }
}
