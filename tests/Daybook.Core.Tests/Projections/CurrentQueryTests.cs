using Daybook.Projections;
using Daybook.Servers;
using Daybook.Testing.Time;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Projections;

/// <summary>A query includes every command that was acknowledged before it began, or says why it cannot.</summary>
public sealed class CurrentQueryTests
{
    [Theory, InlineData(false, 1), InlineData(false, 8), InlineData(true, 8)]
    public async Task Every_kind_of_query_sees_the_command_before_it(bool isByPartition, int partitions)
    {
        await using var book = await Builder(isByPartition).UseMemory().Configure(o => o.Partitions = partitions).OpenAsync();
        var pots = book.ReadModel<PotSum>();
        Func<ValueTask<long>>[] queries =
        [
            async () => (await pots.GetAsync("pot/a"))!.Amount,
            async () => (await pots.GetManyAsync(["pot/a"])).Values.Single().Amount,
            async () => (await pots.QueryAsync().SingleAsync()).Value.Amount,
            async () => (await pots.Query().PageAsync(5)).Items.Single().Value.Amount,
            () => pots.Query().SumAsync(pot => (long?)pot.Amount),
            async () =>
            {
                await book.Projections.EnsureCaughtUpAsync(PotSums.Name);
                return (await pots.OfSink.GetAsync("pot/a"))!.Amount;
            },
        ];

        for (var filled = 1; filled <= 10 * queries.Length; filled++)
        {
            await book.FillAsync("a", 1);
            Assert.Equal(filled, await queries[filled % queries.Length]());
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Parked_read_model_fails_its_queries_unless_they_allow_stale_data(bool isByPartition)
    {
        await using var book = await Builder(isByPartition).UseMemory().OpenAsync();
        await book.FillAsync("a", 5);
        var cursed = await book.FillAsync("a", PotSums.Poison);
        await book.FillAsync("a", 2);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => book.SumAsync("a"));

        Assert.Equal(ErrorCode.Unavailable, refused.Code);
        Assert.Contains("This pot is cursed.", refused.Message, StringComparison.Ordinal);
        Assert.Contains("IProjections.Retry", refused.Message, StringComparison.Ordinal);
        await Wait.UntilAsync(
            () => book.Projections.Status.All(each => each.State is ProjectionState.Running or ProjectionState.Parked), "started");
        Assert.Equal(new PotSum(5), await book.ReadModel<PotSum>().AllowStale().GetAsync("pot/a"));
        book.Projections.Skip(PotSums.Name, cursed);
        Assert.Equal(7, await book.SumAsync("a"));
    }

    [Theory, InlineData("a"), InlineData("b"), InlineData("c")]
    public async Task Refusal_names_the_place_of_the_parked_event_and_not_that_of_the_lead(string pot)
    {
        await using var book = await Builder().UseMemory().Configure(o => o.Partitions = 8).OpenAsync();
        await book.FillAsync(pot, 5);
        var cursed = await book.FillAsync(pot, PotSums.Poison);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => book.SumAsync(pot));

        Assert.Contains($"on partition {cursed.Partition} is parked at offset {cursed.Offset}:", refused.Message, StringComparison.Ordinal);
        Assert.Contains($"and partition {cursed.Partition},", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Paused_read_model_fails_its_queries_until_it_is_resumed()
    {
        await using var book = await Builder().UseMemory().OpenAsync();
        await book.FillAsync("a", 5);
        Assert.Equal(5, await book.SumAsync("a"));
        await book.Admin.PauseConsumerAsync(PotSums.Name, "maintenance");
        await book.FillAsync("a", 2);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => book.Projections.EnsureCaughtUpAsync(PotSums.Name).AsTask());

        Assert.Equal(ErrorCode.Unavailable, refused.Code);
        Assert.Contains("ResumeConsumerAsync", refused.Message, StringComparison.Ordinal);
        Assert.Equal(5, await book.ReadModel<PotSum>().Query().AllowStale().SumAsync(pot => (long?)pot.Amount));
        await book.Admin.ResumeConsumerAsync(PotSums.Name);
        Assert.Equal(7, await book.SumAsync("a"));
    }

    [Fact]
    public async Task Process_with_read_models_of_its_own_refuses_queries_while_another_owns_the_book()
    {
        var shared = new Upgrading.ReleasedBook(builder => builder.AddHandlers(typeof(PotHandlers)).AddProjection<PotSums, PotSum>());
        await using var owner = await shared.Builder().OpenAsync();
        await owner.FillAsync("a", 5);
        await using var other = shared.Builder().Start();

        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await other.Projections.EnsureCaughtUpAsync(PotSums.Name));

        Assert.Equal(ErrorCode.Unavailable, refused.Code);
    }

    /// <summary>The clock stands still, so only the query makes the runner look at its sink.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task Query_restores_what_the_sink_has_lost(bool isPolled)
    {
        var sink = isPolled ? new PolledSink() : new LosingSink();
        await using var book = await Builder(isByPartition: true).UseMemory().UseProjectionSink(_ => new(sink))
            .OpenAsync(time: new ManualTime());
        await book.FillAsync("a", 5);
        Assert.Equal(5, await book.SumAsync("a"));

        sink.Lose();

        Assert.Equal(5, await book.SumAsync("a"));
    }

    [Fact]
    public async Task Query_fails_after_the_request_timeout_while_the_projection_hangs()
    {
        using var gate = new SemaphoreSlim(0);
        await using var provider = new ServiceCollection().AddSingleton(gate).BuildServiceProvider();
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(PotHandlers)).AddProjection<HeldSums, PotSum>()
            .Configure(options => options.RequestTimeout = TimeSpan.FromSeconds(1)).OpenAsync(provider);
        await book.IdleAsync();
        await book.FillAsync("a", 5);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => book.SumAsync("a"));
        gate.Release();

        Assert.Equal(ErrorCode.Unavailable, refused.Code);
        Assert.Contains("RequestTimeout", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Projection_that_queries_a_read_model_is_refused()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(PotHandlers)).AddProjection<CuriousSums, PotSum>()
            .OpenAsync();
        CuriousSums.Queried = book.ReadModel<PotSum>();
        await book.FillAsync("a", 5);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => book.SumAsync("a"));

        Assert.Contains("ILookupProjection", refused.Message, StringComparison.Ordinal);
    }

    private static DaybookBuilder Builder(bool isByPartition = false)
    {
        var builder = new DaybookBuilder().AddHandlers(typeof(PotHandlers));
        return isByPartition ? builder.AddProjection<PotSumsByPartition, PotSum>() : builder.AddProjection<PotSums, PotSum>();
    }

    [Projection(PotSums.Name)]
    public sealed class HeldSums(SemaphoreSlim gate) : PotSums, IDocumentProjection<PotSum>
    {
        PotSum? IDocumentProjection<PotSum>.Apply(string key, PotSum? document, ProjectedEvent projected)
        {
            gate.Wait();
            return Apply(key, document, projected);
        }
    }

    [Projection(PotSums.Name)]
    public sealed class CuriousSums : PotSums, IDocumentProjection<PotSum>
    {
        public static IReadModel<PotSum>? Queried { get; set; }

        PotSum? IDocumentProjection<PotSum>.Apply(string key, PotSum? document, ProjectedEvent projected) =>
            Queried!.GetAsync("other").AsTask().GetAwaiter().GetResult();
    }
}
