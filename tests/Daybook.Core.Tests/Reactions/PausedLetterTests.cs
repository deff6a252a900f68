using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing;
using Microsoft.Extensions.DependencyInjection;
using static Daybook.Core.Tests.Reactions.PauseTests;

namespace Daybook.Core.Tests.Reactions;

/// <summary>The dead letters of a paused reaction, and waiting for its book to settle.</summary>
public sealed class PausedLetterTests
{
    private const string Name = "reaction:mail";

    private readonly List<int> _mailed = [];
    private volatile bool _isDown = true;

    [Fact]
    public async Task Letters_can_be_dropped_during_a_pause_but_replayed_only_after_it()
    {
        await using var book = await OpenAsync();
        await OrderAsync(book, 1, 2);
        var letters = await book.DeadLetters.ListAsync();
        await book.Admin.PauseConsumerAsync(Name);
        _isDown = false;

        await AssertRefusedAsync(ErrorCode.InvalidArgument, "ResumeConsumerAsync", ReplayAsync);
        await book.DeadLetters.DropAsync("mail", letters[1].Stream, letters[1].Version);
        Assert.Equal(letters[0].Stream, Assert.Single(await book.DeadLetters.ListAsync()).Stream);
        Assert.Empty(_mailed);

        await book.Admin.ResumeConsumerAsync(Name);
        await ReplayAsync();
        Assert.Equal([1], _mailed);

        async Task ReplayAsync() => await book.DeadLetters.ReplayAsync("mail", letters[0].Stream, letters[0].Version);
    }

    [Theory, InlineData(false, new[] { 1, 1, 3 }), InlineData(true, new[] { 1, 1, 2, 3 })]
    public async Task Rewind_resolves_a_letter_and_leaves_out_a_dropped_one_unless_asked(bool includeUnhandled, int[] mailed)
    {
        await using var book = await OpenAsync();
        await OrderAsync(book, 1, 2, 3);
        var letters = await book.DeadLetters.ListAsync();
        _isDown = false;
        await book.DeadLetters.ReplayAsync("mail", letters[0].Stream, letters[0].Version);
        await book.DeadLetters.DropAsync("mail", letters[1].Stream, letters[1].Version);

        await book.Admin.PauseConsumerAsync(Name);
        var preview = await book.Admin.PreviewRewindAsync(Name, DateTimeOffset.MinValue, includeUnhandled);
        await book.Admin.RewindReactionAsync(preview);
        await book.Admin.ResumeConsumerAsync(Name);
        await book.WaitUntilSettledAsync();

        Assert.Empty(await book.DeadLetters.ListAsync());
        Assert.True((await book.DeadLetters.ReplayAsync("mail", letters[2].Stream, letters[2].Version)).Succeeded);
        Assert.Equal(mailed, _mailed);
        Assert.Equal(mailed.Length - 1, preview.Events);
    }

    [Fact]
    public async Task Book_settles_without_a_paused_reaction_and_waits_for_it_once_it_is_resumed()
    {
        await using var book = await OpenAsync();
        _isDown = false;
        await book.Admin.PauseConsumerAsync(Name);

        await OrderAsync(book, 1, 2);
        Assert.Empty(_mailed);

        await book.Admin.ResumeConsumerAsync(Name);
        await book.WaitUntilSettledAsync();
        Assert.Equal([1, 2], _mailed);
    }

    private static async Task OrderAsync(Book book, params int[] numbers)
    {
        foreach (var number in numbers)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Open($"w{number}", number), new CommandId(Guid.NewGuid())));
        await book.WaitUntilSettledAsync();
    }

    private ValueTask<Book> OpenAsync() => new DaybookBuilder().UseMemory().AddHandlers(typeof(WalletHandlers)).AddReaction<Mail>()
        .Configure(options => options.Partitions = 1).OpenAsync(new ServiceCollection().AddSingleton(this).BuildServiceProvider());

    [Reaction("mail")]
    private sealed class Mail(PausedLetterTests test) : IReaction
    {
        public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            test._mailed.Add(test._isDown ? throw new InvalidOperationException("No such address.") : ((Opened)context.Event).Limit);
            return default;
        }
    }
}
