using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A book with a reaction that starts "now" is opened while the database of its sink is down.</summary>
public sealed class AbsentSinkTests
{
    [Theory, InlineData(false), InlineData(true)]
    public void Book_opens_and_the_reaction_misses_nothing(bool hangs)
    {
        var script = new Script();
        var sink = new AbsentSink(script, hangs);
        ScriptedBook.Run(script, async book =>
        {
            var trigger = await book.OpenWalletAsync("first");
            Assert.Empty(script.Handled);
            sink.IsUp = true;
            await book.PassedAsync(trigger);
            Assert.Single(script.Handled);
        }, builder => builder.AddReaction<StartsNow>().UseProjectionSink(_ => new(sink)));
    }

    [Reaction("scripted")]
    private sealed class StartsNow(Script script) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            script.Handled.Add(context.Recorded);
            return default;
        }
    }

    private sealed class AbsentSink(Script script, bool hangs) : IProjectionSink, ICheckpointSink, ICheckpoints
    {
        private readonly MemoryProjections _inner = new();

        public bool IsUp { get; set; }

        private ICheckpoints Stored => field ??= _inner.Checkpoints(Scripted.Name);

        public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => _inner.Writer(projection);

        public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => _inner.ReadModel(projection);

        public ICheckpoints Checkpoints(string name) => this;

        public async ValueTask<JournalOffset> StartAsync(
            PartitionId partition, Epoch epoch, JournalOffset first, CancellationToken cancellationToken = default)
        {
            while (hangs && !IsUp)
                await script.Scheduler.DelayAsync(TimeSpan.FromSeconds(1), script.Scheduler.Time, cancellationToken);
            return IsUp
                ? await Stored.StartAsync(partition, epoch, first, cancellationToken)
                : throw new DaybookException(ErrorCode.Unavailable, "The database is down.");
        }

        public ValueTask AdvanceAsync(
            PartitionId partition, Epoch epoch, JournalOffset from, JournalOffset next, CancellationToken cancellationToken = default) =>
            Stored.AdvanceAsync(partition, epoch, from, next, cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) => default;
    }
}
