using System.Collections.Concurrent;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;
using Daybook.Tiering.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>A saga that is between its two steps is finished in every copy of its book.</summary>
public sealed class CarriedProgressTests : IDisposable
{
    private readonly JarBooks _books = new();
    private readonly Service _service = new();
    private readonly SetClock _clock = new();

    public void Dispose() => _books.Dispose();

    [Theory]
    [InlineData("restore")]
    [InlineData("clone")]
    [InlineData("promote")]
    [InlineData("repartition")]
    public async Task Copy_finishes_what_was_pending(string how)
    {
        await using (var book = await OpenAsync(_books.Book()))
        {
            await HandledAsync(book, await FillAsync(book, 1));
            _service.IsDown = true;
            await FillAsync(book, 10);
            if (how == "promote")
                await book.PromoteAsync(_books.Book("copy"));
            else if (how == "repartition")
                await book.RepartitionAsync(_books.Book("copy").AllowRepeatedEvents(), 3);
            else
                await book.BackUpAsync(_books.Under);
        }
        if (how is "restore" or "clone")
            await _books.Book("copy").RestoreAsync(_books.Under, new() { SharesLedgers = how == "clone", SideEffectsOff = false });
        _service.IsDown = false;

        var builder = _books.Book("copy").Configure(o => o.Partitions = how == "repartition" ? 3 : 4);
        await using var copy = await OpenAsync(how == "clone" ? builder.WithTiers(t => t.Offload(_books.Under)) : builder);
        await HandledAsync(copy, await FillAsync(copy, 100));
        Assert.Equal(111, (await copy.ReadAsync<Jar>("to")).State!.Amount);
        int[] calls = [.. how == "repartition" ? _service.Calls.Distinct() : _service.Calls]; // it continues from a mark before
        Assert.Equal([1, 10, 100], calls);
    }

    [Theory]
    [InlineData("restore")]
    [InlineData("promote")]
    [InlineData("repartition")]
    public async Task Copy_keeps_a_pause_and_a_rewind_whose_commands_have_no_second_effect(string how)
    {
        await using (var book = await OpenAsync(_books.Book()))
        {
            await FillAsync(book, 1);
            var second = await FillAsync(book, 10);
            await HandledAsync(book, second);
            await book.Admin.PauseConsumerAsync("reaction:copying");
            await book.Admin.RewindReactionAsync(await book.Admin.PreviewRewindAsync("copying", second));
            if (how == "promote")
                await book.PromoteAsync(_books.Book("copy"));
            else if (how == "repartition")
                await book.RepartitionAsync(_books.Book("copy").AllowRepeatedEvents(), 3);
            else
                await book.BackUpAsync(_books.Under);
        }
        if (how == "restore")
            await _books.Book("copy").RestoreAsync(_books.Under, new() { SideEffectsOff = false });
        _service.Calls.Clear();

        await using var copy = await OpenAsync(_books.Book("copy").Configure(o => o.Partitions = how == "repartition" ? 3 : 4));
        var last = await FillAsync(copy, 100);
        await Assert.ThrowsAsync<DaybookException>(() => HandledAsync(copy, last));
        Assert.Empty(_service.Calls);
        await copy.Admin.ResumeConsumerAsync("reaction:copying");
        await HandledAsync(copy, last);

        Assert.Equal(111, (await copy.ReadAsync<Jar>("to")).State!.Amount);
        Assert.Equal([10, 100], _service.Calls.Skip(how == "repartition" ? _service.Calls.Count - 2 : 0));
    }

    [Theory, Soak]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restore_to_an_earlier_state_delivers_again_the_event_whose_command_it_lacks(bool byTime)
    {
        RestoreOptions earlier;
        await using (var book = await OpenAsync(_books.Book()))
        {
            await HandledAsync(book, await FillAsync(book, 1));
            await book.Running.Progress.FlushAsync(default);
            _clock.Shift = TimeSpan.FromMinutes(1);
            _service.IsDown = true;
            await FillAsync(book, 10);
            earlier = byTime ? new() { Time = _clock.GetUtcNow() } : new() { Position = await book.Streams.HeadAsync() };
        }
        (_clock.Shift, _service.IsDown) = (TimeSpan.FromMinutes(2), false);
        await using (var book = await OpenAsync(_books.Book()))
        {
            await HandledAsync(book, await FillAsync(book, 1000));
            await book.BackUpAsync(_books.Under);
        }
        _service.Calls.Clear();

        await _books.Book("copy").RestoreAsync(_books.Under, earlier with { SideEffectsOff = false });
        await using var copy = await OpenAsync(_books.Book("copy"));
        await HandledAsync(copy, await FillAsync(copy, 100));
        Assert.Equal(111, (await copy.ReadAsync<Jar>("to")).State!.Amount);
        Assert.Equal([10, 100], _service.Calls);
    }

    [Theory, Soak]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Copy_of_a_repartitioned_book_understands_positions_of_the_former_one(bool promotes)
    {
        BookPosition former;
        await using (var book = await _books.Book().OpenAsync())
        {
            await FillAsync(book, 1);
            former = await book.Streams.HeadAsync();
            await book.RepartitionAsync(_books.Book("larger"), 3);
        }
        await using (var book = await _books.Book("larger").Configure(o => o.Partitions = 3).OpenAsync())
        {
            await FillAsync(book, 10);
            if (promotes)
                await book.PromoteAsync(_books.Book("copy"));
            else
                await book.BackUpAsync(_books.Under);
        }
        if (!promotes)
            await _books.Book("copy").RestoreAsync(_books.Under, new() { SideEffectsOff = false });
        await using var copy = await _books.Book("copy").Configure(o => o.Partitions = 3).OpenAsync();
        Assert.Equal(10, ((Filled)(await copy.Streams.ReadAllAsync(former).SingleAsync()).Deserialize()).By);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Backup_adopts_the_checkpoints_of_a_shared_sink_unless_that_is_down(bool isUp)
    {
        await using (var book = await OpenAsync(_books.Book().UseProjectionSink(_ => new(new SharedSink(isUp)))))
            await book.BackUpAsync(_books.Under);
        await _books.Book("copy").RestoreAsync(_books.Under, new() { SideEffectsOff = false });
        await using var copy = await _books.Book("copy").OpenAsync();
        Assert.Equal(isUp, await copy.Storage.Value!.Progress.ReadAsync("reaction:elsewhere", default, default) is not null);
    }

    [Fact, Soak]
    public async Task Truncation_waits_for_the_retirement_of_a_reaction_that_was_removed()
    {
        await (await OpenAsync(_books.Forgetful())).DisposeAsync();
        await using var book = await _books.Forgetful().OpenAsync();
        for (var i = 0; i < 500; i++)
            await JarBooks.FillAsync(book, 1);
        var refused = await Assert.ThrowsAsync<DaybookException>(() => JarBooks.TruncateAsync(book));
        Assert.Contains("'copying' has not handled", refused.Message, StringComparison.Ordinal);
        await book.Admin.RetireReactionAsync("copying");
        await JarBooks.TruncateAsync(book);
    }

    private ValueTask<Book> OpenAsync(DaybookBuilder builder) =>
        builder.AddReaction<Copying>().OpenAsync(new ServiceCollection().AddSingleton(_service).BuildServiceProvider(), _clock);

    private static async Task<Position> FillAsync(Book book, int by) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("from", by), new CommandId(Guid.NewGuid()))).Position;

    private static Task HandledAsync(Book book, Position position) => book.Projections.WaitForAsync("reaction:copying", position).AsTask();

    private sealed class Service
    {
        public bool IsDown { get; set; }

        public ConcurrentQueue<int> Calls { get; } = new();
    }

    /// <summary>Also has a checkpoint that a process of an earlier release wrote.</summary>
    private sealed class SharedSink(bool isUp) : IProjectionSink, ICheckpointSink
    {
        private readonly MemoryProjections _inner = new();

        public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => _inner.Writer(projection);

        public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => _inner.ReadModel(projection);

        public ICheckpoints Checkpoints(string name) => _inner.Checkpoints(name);

        public ValueTask<IReadOnlyList<ReactionProgress>> ReadProgressAsync(CancellationToken cancellationToken = default) => isUp
            ? new([new ReactionProgress("reaction:elsewhere", default)])
            : throw new DaybookException(ErrorCode.Unavailable, "The database is down.");
    }

    private sealed class SetClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }

    [Reaction("copying")]
    private sealed class Copying(Service service) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Recorded.Stream.Value == "jar/from";

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            var by = service.IsDown ? throw new IOException("The service is down.") : ((Filled)context.Event).By;
            await context.SendAsync(new Fill("to", by), cancellationToken: cancellationToken);
            service.Calls.Enqueue(by);
        }
    }
}
