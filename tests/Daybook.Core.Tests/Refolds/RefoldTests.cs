using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Projections.States;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers;
using Daybook.Testing;
using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Refolds;

/// <summary>What a removal does when a read model cannot simply be refolded.</summary>
public sealed class RefoldTests
{
    private static readonly StreamId[] s_second = [new("sale/2")];
    private static readonly RemovalOptions s_force = new() { Force = true };
    private static readonly StallLog s_withoutSecond = new(40, "a;c;");

    private readonly MarketBook _market = new();

    [Fact]
    public async Task Removal_that_would_lose_expired_events_is_refused_and_a_forced_one_fails_the_reads()
    {
        await using var book = await ExpiredAsync(builder => builder.AddProjection<Everything, Usage>());

        var preview = await Assert.ThrowsAsync<DaybookException>(async () => await book.Admin.PreviewAggregateDeletionAsync(s_second));
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Admin.DeleteAggregatesAsync(s_second));

        Assert.Equal(preview.Message, refused.Message);
        Assert.Contains("'everything'", refused.Message, StringComparison.Ordinal);
        Assert.Contains("Handles = HandledRemovals.AggregateDeletion", refused.Message, StringComparison.Ordinal);
        Assert.NotNull((await book.ReadAsync<Sale>("2")).State);

        var report = await book.Admin.DeleteAggregatesAsync(s_second, s_force);

        Assert.Contains(report.Unreachable, each => each.Contains("'everything'", StringComparison.Ordinal));
        await ExpectMissedAsync(book.ReadModel<Usage>(), "Handles = HandledRemovals.AggregateDeletion");
        await book.DisposeAsync();
        await using (var restarted = await _market.OpenWithAsync(builder => builder.AddProjection<Everything, Usage>()))
        {
            await ExpectMissedAsync(restarted.ReadModel<Usage>(), "declare its Categories");
            await Wait.UntilAsync(() => ProgressWatch.FindingsOf(restarted).ContainsKey("read models"), "the health check named it");
        }
        await using var declared = await _market.OpenWithAsync(builder => builder.AddProjection<EverythingHandled, Usage>());
        Assert.Equal(new Usage(7 + 60), await declared.ReadModel<Usage>().GetAsync("all"));
    }

    [Fact]
    public async Task Expired_events_of_other_categories_hold_up_nothing_and_stay_in_their_read_model()
    {
        await using var book = await ExpiredAsync(builder => builder.AddProjection<Stalls, StallLog>().AddProjection<MeterUsage, Usage>());

        await book.Admin.DeleteAggregatesAsync(s_second);

        Assert.Equal(s_withoutSecond, await book.ReadModel<StallLog>().GetAsync("fish"));
        Assert.Equal(new Usage(7), await book.ReadModel<Usage>().GetAsync("all"));
        await Assert.ThrowsAsync<DaybookException>(async () => await book.Admin.DeleteAggregatesAsync([new("meter/main")]));
    }

    [Fact]
    public async Task Declaration_is_trusted_and_the_testing_package_finds_a_false_one()
    {
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<Pretender, StallLog>());
        await MarketBook.SellAsync(book, "a", "b", "c");
        await book.ExpectEqualsRebuildAsync("pretender");

        await book.Admin.DeleteAggregatesAsync(s_second);

        var differs = await Assert.ThrowsAsync<ScenarioException>(() => book.ExpectEqualsRebuildAsync("pretender"));
        Assert.Contains("a;b;c;", differs.Message, StringComparison.Ordinal);
        Assert.Contains("a;c;", differs.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Paused_read_model_refuses_the_removal_and_follows_a_forced_one_when_it_resumes()
    {
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<Stalls, StallLog>());
        await MarketBook.SellAsync(book, "a", "b", "c");
        await book.WaitUntilSettledAsync();
        await book.Admin.PauseConsumerAsync("stalls", "maintenance");

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Admin.DeleteAggregatesAsync(s_second));
        var report = await book.Admin.DeleteAggregatesAsync(s_second, s_force);
        await ExpectMissedAsync(book.ReadModel<StallLog>(), "maintenance");
        await book.Admin.ResumeConsumerAsync("stalls");

        Assert.Contains("'stalls'", refused.Message, StringComparison.Ordinal);
        Assert.Contains(report.Unreachable, each => each.Contains("'stalls'", StringComparison.Ordinal));
        await FollowsAsync(book);
    }

    [Fact]
    public async Task Read_model_that_was_not_registered_follows_when_it_returns()
    {
        await using (var first = await _market.OpenWithAsync(builder => builder.AddProjection<Stalls, StallLog>()))
        {
            await MarketBook.SellAsync(first, "a", "b", "c");
            await first.WaitUntilSettledAsync();
        }
        await using (var second = await _market.OpenWithAsync(builder => builder))
            await second.Admin.DeleteAggregatesAsync(s_second);

        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<Stalls, StallLog>());

        Assert.Equal(s_withoutSecond, await book.ReadModel<StallLog>().GetAsync("fish"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Parked_read_model_is_refolded_as_far_as_it_has_come_and_skips_are_kept(bool skips)
    {
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<Picky, StallLog>());
        await MarketBook.SellAsync(book, "a", "b", "c");
        await book.ReadModel<StallLog>().GetAsync("fish");
        await book.Send(new Sell("4", "ann", "ann@example.org", "fish", Picky.Poison, 1));
        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.ParkedAt is not null), "it was parked");
        if (skips)
            book.Projections.Skip("picky", book.Projections.Status.First(status => status.ParkedAt is not null).ParkedAt!.Position);

        await book.Admin.DeleteAggregatesAsync(s_second);

        Assert.Equal(s_withoutSecond, await book.ReadModel<StallLog>().AllowStale().GetAsync("fish"));
    }

    [Fact]
    public async Task Refold_that_throws_holds_up_the_removal_and_fails_reads_until_it_is_forced()
    {
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<Picky, StallLog>());
        await MarketBook.SellAsync(book, "a", Picky.Follower);
        await book.WaitUntilSettledAsync();

        var deleting = book.Admin.DeleteAggregatesAsync([new("sale/1")]).AsTask();
        await Wait.UntilAsync(async () => await book.Client.Removals.ListAsync(default) is [{ Error: { } error }]
            && error.Contains("'picky'", StringComparison.Ordinal), "the removal was stuck");

        await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadModel<StallLog>().AllowStale().GetAsync("fish"));
        var report = await book.Admin.DeleteAggregatesAsync([new("sale/1")], s_force);
        await deleting;
        Assert.Contains(report.Unreachable, each => each.Contains("'picky'", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Sink_that_cannot_refold_refuses_the_removal()
    {
        _market.Sink = new SteppedSink(new MemoryProjections()) { BeforeWrite = () => Task.CompletedTask };
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<Stalls, StallLog>());
        await MarketBook.SellAsync(book, "a", "b");

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Admin.DeleteAggregatesAsync(s_second));

        Assert.Contains(nameof(IRefoldWriter), refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Queries_are_current_while_a_refold_scans()
    {
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<Held, StallLog>());
        await MarketBook.SellAsync(book, Held.Note, "b");
        await book.WaitUntilSettledAsync();
        Held.Gate.Reset();

        var deleting = book.Admin.DeleteAggregatesAsync(s_second).AsTask();
        await Wait.UntilAsync(() => Held.IsWaiting, "the refold had begun");
        await book.Send(new Sell("3", "ann", "ann@example.org", "fish", "c", 30));

        Assert.Equal(60, (await book.ReadModel<StallLog>().GetAsync("fish"))!.Sum);
        Assert.False(deleting.IsCompleted);
        Held.Gate.Set();
        await deleting;
        Assert.Equal(new StallLog(40, $"{Held.Note};c;"), await book.ReadModel<StallLog>().GetAsync("fish"));
    }

    [Fact]
    public void Numbers_of_removals_keep_their_format() => Assert.Equal(
        """{"last":1000,"changed":{"deletion/sale":1000},"orders":["00000001-0000-0000-0000-000000000000"],"format":1}""",
        Encoding.UTF8.GetString(RemovalNumbers.None
            .With([(new Guid(1, 0, 0, new byte[8]), ["deletion/sale"])], DateTimeOffset.UnixEpoch.AddSeconds(1)).ToBytes()));

    private static async Task ExpectMissedAsync<T>(IReadModel<T> model, string remedy)
        where T : class
    {
        foreach (var each in new[] { model, model.AllowStale() })
        {
            var error = await Assert.ThrowsAsync<DaybookException>(async () => await each.GetAsync("all"));
            Assert.Contains("has missed a removal", error.Message, StringComparison.Ordinal);
            Assert.Contains(remedy, error.Message, StringComparison.Ordinal);
        }
    }

    private static Task FollowsAsync(Book book) => Wait.UntilAsync(
        async () =>
        {
            try
            {
                Assert.Equal(s_withoutSecond, await book.ReadModel<StallLog>().GetAsync("fish"));
                return true;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                return false;
            }
        },
        "it had followed");

    private async Task<Book> ExpiredAsync(Func<DaybookBuilder, DaybookBuilder> projections)
    {
        await using (var first = await _market.OpenWithAsync(projections))
        {
            await first.Send(new ReadMeter("main", 7));
            await MarketBook.SellAsync(first, "a", "b", "c");
        }
        var book = await _market.OpenWithAsync(projections);
        await MarketBook.ExpireAsync(book);
        await Assert.ThrowsAsync<DaybookException>(async () => await book.Streams.ReadAsync(new StreamId("meter/main")).ToListAsync());
        return book;
    }

    [Projection("everything")]
    public class Everything : IDocumentProjection<Usage>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Sold or Metered ? ["all"] : [];

        public Usage? Apply(string key, Usage? document, ProjectedEvent projected) =>
            new((document?.Units ?? 0) + (projected.Body is Sold sold ? sold.Amount : ((Metered)projected.Body).Units));
    }

    [Projection("everything", Handles = HandledRemovals.AggregateDeletion)]
    public sealed class EverythingHandled : Everything;

    [Projection("pretender", Handles = HandledRemovals.All)]
    public sealed class Pretender : IDocumentProjection<StallLog>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => new Stalls().KeysOf(projected);

        public StallLog? Apply(string key, StallLog? document, ProjectedEvent projected) => new Stalls().Apply(key, document, projected);
    }

    [Projection("picky")]
    public sealed class Picky : IDocumentProjection<StallLog>
    {
        public const string Poison = "poison", Follower = "never first";

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => new Stalls().KeysOf(projected);

        public StallLog? Apply(string key, StallLog? document, ProjectedEvent projected) =>
            (projected.Body, document) is (Sold { Note: Poison }, _) or (Sold { Note: Follower }, null)
                ? throw new InvalidOperationException("Not this one.")
                : new Stalls().Apply(key, document, projected);
    }

    /// <summary>While its gate is closed, it holds up whoever applies one event again.</summary>
    [Projection("held")]
    public sealed class Held : IDocumentProjection<StallLog>
    {
        public const string Note = "held";

        public static ManualResetEventSlim Gate { get; } = new(true);

        public static bool IsWaiting { get; private set; }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => new Stalls().KeysOf(projected);

        public StallLog? Apply(string key, StallLog? document, ProjectedEvent projected)
        {
            if (projected.Body is Sold { Note: Note } && !Gate.IsSet)
            {
                IsWaiting = true;
                Gate.Wait(Wait.Limit);
            }
            return new Stalls().Apply(key, document, projected);
        }
    }
}
