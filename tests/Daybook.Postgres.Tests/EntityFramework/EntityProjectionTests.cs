using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.EntityFramework;

/// <summary>What a projection into entities promises on every database.</summary>
public abstract class EntityProjectionTests
{
    /// <summary>An empty sink, and the options of an application that reads what it holds.</summary>
    protected abstract Task<(IRelationalSink Sink, DbContextOptions<Shop> Options)> OpenAsync();

    [SkippableFact(typeof(MissingToolException))]
    public async Task F2_F8_entities_are_saved_with_the_checkpoint_or_not_at_all()
    {
        var (sink, options) = await OpenAsync();
        var writer = sink.Writer(new CustomerProjection(options));
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(Batches.Of(0, new Bought("ann", 2m), new Bought("bob", 3m)));
        await writer.ApplyAsync(Batches.Of(0, new Bought("ann", 2m), new Bought("bob", 3m))); // comes again
        await writer.ApplyAsync(Batches.Of(0, new Bought("ann", 2m), new Bought("bob", 3m), new Bought("ann", 5m))); // comes again in part

        var poison = await Assert.ThrowsAsync<PoisonEventException>(
            () => writer.ApplyAsync(Batches.Of(3, new Bought("ann", 1m), new Bought(new string('x', 41), 1m))).AsTask());
        Assert.Equal(new JournalOffset(4), poison.Recorded.Position.Offset);
        Assert.Equal(new JournalOffset(3), await writer.StartAsync(default, new Epoch(2)));
        var stale = await Assert.ThrowsAsync<DaybookException>(() => writer.ApplyAsync(Batches.Of(3, new Bought("ann", 100m))).AsTask());
        Assert.Equal(ErrorCode.StaleEpoch, stale.Code);
        var gap = await Assert.ThrowsAsync<DaybookException>(
            () => writer.ApplyAsync(Batches.Of(0, 2, 4, new Bought("ann", 100m))).AsTask());
        Assert.Equal(ErrorCode.VersionMismatch, gap.Code);

        await using var shop = new Shop(options);
        Assert.Equal("ann|7 bob|3", await shop.SpentAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Transaction_of_the_projections_own_is_refused_and_parks_it()
    {
        var (sink, options) = await OpenAsync();
        var writer = sink.Writer(new CustomerProjection(options) { Saved = shop => shop.Database.BeginTransactionAsync() });
        await writer.StartAsync(default, new Epoch(1));

        var poison = await Assert.ThrowsAsync<PoisonEventException>(() => writer.ApplyAsync(Batches.Of(0, new Bought("ann", 2m))).AsTask());

        Assert.Contains("BeginTransaction", poison.Message, StringComparison.Ordinal);
        Assert.Equal(default, await writer.StartAsync(default, new Epoch(1)));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Any_batches_under_any_context_options_give_the_rows_of_single_events(bool preloads)
    {
        var (sink, options) = await OpenAsync();
        var till = preloads ? new PreloadingTill(options) : new Till(options);
        var writer = sink.Writer(till);
        await writer.StartAsync(default, new Epoch(1));
        var (expected, offset) = (new SortedDictionary<string, decimal>(StringComparer.Ordinal), 0);
        for (var seed = 0; seed < Tier.Size(12, 300); seed++)
        {
            var random = new Random(seed);
            var (tracking, detects, inOptions) = ((QueryTrackingBehavior)(seed % 3), seed % 2 == 0, seed % 4 < 2);
            till.Create = given => Configured(given, tracking, detects, inOptions);
            var ways = Enum.GetValues<Way>().Where(way => way != Way.UpdateCopy || tracking != QueryTrackingBehavior.TrackAll).ToArray();
            var changes = Enumerable.Range(0, seed == 1 ? 70 : random.Next(1, 15))
                .Select(_ => new Change(ways[random.Next(ways.Length)], $"c{random.Next(3)}", random.Next(1, 100))).ToList();

            await writer.ApplyAsync(Batches.Of(offset, [.. changes]));

            offset += changes.Count;
            changes.ForEach(change => change.ApplyTo(expected));
            await using var shop = new Shop(options);
            Assert.Equal((seed, string.Join(' ', expected.Select(row => $"{row.Key}|{row.Value}"))), (seed, await shop.SpentAsync()));
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Context_that_opens_its_own_connection_is_refused()
    {
        var (sink, options) = await OpenAsync();
        var writer = sink.Writer(new Till(options) { Create = _ => new Shop(options) });

        var refused = await Assert.ThrowsAsync<DaybookException>(() => writer.StartAsync(default, new Epoch(1)).AsTask());

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("Shop opens its own connection", refused.Message, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Context_that_cannot_work_fails_the_start()
    {
        var (sink, options) = await OpenAsync();
        var builder = new DaybookBuilder().UseMemory().AddProjectionWriter<Unused>(
            (_, _) => sink.Writer(new Till(options) { Create = _ => new Shop(options) }));

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await builder.OpenAsync());

        Assert.Contains("Shop opens its own connection", refused.Message, StringComparison.Ordinal);
    }

    private static Shop Configured(DbContextOptions<Shop> options, QueryTrackingBehavior tracking, bool detects, bool inOptions)
    {
        var shop = new Shop(inOptions ? new DbContextOptionsBuilder<Shop>(options).UseQueryTrackingBehavior(tracking).Options : options);
        if (!inOptions)
            shop.ChangeTracker.QueryTrackingBehavior = tracking;
        shop.ChangeTracker.AutoDetectChangesEnabled = detects;
        return shop;
    }

    [Projection("unused")]
    private sealed class Unused;
}
