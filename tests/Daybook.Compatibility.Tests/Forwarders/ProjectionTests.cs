using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;
using Daybook.Testing.Faults;
using Daybook.Testing.Projections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Compatibility.Tests.Forwarders;

/// <summary>
/// Projections and reactions as they were set up with 0.1.0-preview. A compiler now prefers overloads with more optional parameters, so
/// the tests reach the old signatures through delegates and reflection.
/// </summary>
public sealed class ProjectionTests
{
    [Fact]
    public async Task Writer_that_the_caller_creates_gets_the_sink_the_container_and_the_events()
    {
        await using var services = new ServiceCollection().AddSingleton<Turnovers>().BuildServiceProvider();
        IReadModel<Turnover>? model = null;
        var builder = Accounts.InMemory();
        ((IStorageBuilder)builder).AddProjectionWriter((sink, container) =>
        {
            var projection = container!.GetRequiredService<Turnovers>();
            model = sink.ReadModel(projection);
            return sink.Writer(projection);
        });
        await using var book = await builder.OpenAsync(services);

        await book.Projections.WaitForAsync("turnover", (await book.FundAsync("alice", 12)).Position);

        Assert.Equal(new Turnover(12), await model!.GetAsync("all"));
    }

    [Fact]
    public async Task Reaction_without_a_lifetime_is_one_object_that_reacts()
    {
        await using var services = new ServiceCollection().AddSingleton<Notices>().BuildServiceProvider();
        Func<DaybookBuilder> add = Accounts.InMemory().AddReaction<Notices>;
        await using var book = await add().OpenAsync(services);

        await book.FundAsync("alice", 12);

        await Wait.UntilAsync(() => services.GetRequiredService<Notices>().Last == new Moved(12), "the reaction has seen the deposit");
    }

    [Fact]
    public async Task Fold_without_a_form_applies_a_batch()
    {
        var feed = new MemoryEventFeed(default);
        feed.Append("account/a", new Moved(3), new Moved(4));
        var read = await feed.ReadAsync(default, 10);
        var fold = new DocumentFold<Turnover>(ProjectionId.Of(typeof(Turnovers)), new Turnovers());
        var events = read.Events.Select(recorded => new ProjectedEvent(MemoryEventFeed.Decoder.Decode(recorded)!, recorded));

        var slot = Assert.Single(fold.Plan(new ProjectionBatch(feed.Partition, feed.Epoch, read.First, read.Next, [.. events]), default));
        slot.Load(null);
        fold.Apply();

        Assert.Equal(new Turnover(7), slot.Document);
    }

    [Fact]
    public async Task Host_writer_and_feed_from_the_old_constructors_project()
    {
        var feed = Old<MemoryEventFeed>(new PartitionId(2), 5L);
        var writer = Old<MemoryProjectionWriter<Turnover>>(new Turnovers());
        await using var host = Old<ProjectionHost>(
            new IProjectionWriter[] { writer }, MemoryEventFeed.Decoder, new ProjectionOptions(), TimeProvider.System, new Random(1),
            (ILogger<ProjectionHost>?)null);
        await host.AttachAsync(feed);

        await host.WaitForAsync("turnover", feed.Append("account/a", new Moved(3)));

        Assert.Equal(new Turnover(3), await writer.GetAsync("all"));
        Assert.Equal((new PartitionId(2), new Epoch(5)), (feed.Partition, feed.Epoch));
    }

    [Fact]
    public async Task Sink_and_store_from_the_old_constructors_carry_a_book()
    {
        await using var book = await Accounts.InMemory().AddProjection<Turnovers, Turnover>()
            .UseLedgers(_ => new(Old<FaultyLedgerStore>(new Memory.MemoryLedgerStore())))
            .UseProjectionSink(_ => new(Old<MemoryProjections>())).OpenAsync();

        await book.Projections.WaitForAsync("turnover", (await book.FundAsync("alice", 12)).Position);

        Assert.Equal(new Turnover(12), await book.ReadModel<Turnover>().GetAsync("all"));
    }

    [Fact]
    public void Pace_from_the_old_constructor_checks_its_share() =>
        Assert.IsType<DaybookException>(Record.Exception(() => Old<ProjectionPace>(2.0, TimeProvider.System))?.InnerException);

    /// <summary>Calls the constructor that has exactly these parameters, as a compiled program does.</summary>
    private static T Old<T>(params object?[] arguments) => (T)Activator.CreateInstance(typeof(T), arguments)!;

    [Reaction("notices")]
    public sealed class Notices : IReaction
    {
        private volatile Moved? _last;

        public Moved? Last => _last;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Moved;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            _last = (Moved)context.Event;
            return ValueTask.CompletedTask;
        }
    }
}
