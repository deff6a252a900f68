using System.Text;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Embedded.Sqlite;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>What a projection gets, and what is refused or reported.</summary>
public sealed class OrderRuleTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly MemoryCoordinator _records = new();
    private readonly LogLines _log = new();

    public void Dispose()
    {
        _log.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory, InlineData(1), InlineData(8)]
    public async Task Build_runs_by_command(int partitions)
    {
        await using var book = await OpenAsync<ChainProjection>(partitions);

        Assert.Equal(await RingAsync(book), Chain.Of(await Bells.ByCommandAsync(book)));
        Assert.Empty(ProblemsOf(book));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Failing_event_stops_all_partitions(bool failsInParticipant)
    {
        await using var book = await OpenAsync<ChainProjection>();
        var before = await RingAsync(book);
        await book.SendAsync<object>(failsInParticipant ? new RingBoth(1, 2, -2) : new Ring(2, -1), new(Guid.NewGuid()));
        await SendAsync(book);
        await Wait.UntilAsync(() => book.Projections.Status.All(status => status.State == ProjectionState.Parked), "all are parked");
        Assert.Equal(before, await book.ReadModel<Chain>().AllowStale().GetAsync(Chain.Key));

        Skip(book);

        Assert.Equal(await RingAsync(book), Chain.Of((await Bells.ByCommandAsync(book)).Where(each => each.Command + each.Part != -1)));
        Assert.Equal(1, book.Projections.Status.Sum(status => status.Skipped));
        Assert.Empty(ProblemsOf(book));
    }

    [Fact]
    public async Task Build_in_order_stops_as_a_whole_although_its_projection_asks_for_no_order()
    {
        await BuildAsync("runs ByRecord");
        await using var book = await OpenAsync<ParallelChainProjection>();

        await book.SendAsync(new Ring(2, -1), new(Guid.NewGuid()));
        await SendAsync(book);

        await Wait.UntilAsync(() => book.Projections.Status.All(status => status.State == ProjectionState.Parked), "all are parked");
        Skip(book);
        Assert.Equal(await RingAsync(book), Chain.Of((await Bells.ByRecordAsync(book)).Where(each => each.Command != -1)));
    }

    [Theory, InlineData("runs ByPartition"), InlineData("runs ByRecord"), InlineData("has left the order")]
    public async Task Build_in_another_order_is_refused_unless_its_projection_asks_for_none(string cause)
    {
        await BuildAsync(cause);

        await RefusedAsync(OpenAsync<ChainProjection>(), $"{cause}. Set Order");

        await using var book = await OpenAsync<ParallelChainProjection>();
        await RingAsync(book);
        Assert.Empty(ProblemsOf(book));
    }

    [Fact]
    public async Task Refusal_names_every_build_in_another_order()
    {
        await using (var first = await OpenBothAsync<ParallelChainProjection, Marks>())
        {
            await RingAsync(first);
            await Wait.UntilAsync(() => first.Projections.Status.Count(each => each.State == ProjectionState.Running) == 16, "both run");
        }

        var refusal = await Assert.ThrowsAsync<DaybookException>(OpenBothAsync<ChainProjection, OrderedMarks>);

        Assert.Contains($"'{typeof(ChainProjection)}'", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"'{typeof(OrderedMarks)}'", refusal.Message, StringComparison.Ordinal);

        Task<Book> OpenBothAsync<TChain, TMarks>()
            where TChain : ChainProjection
            where TMarks : Marks => Builder(8).AddProjection<TChain, Chain>().AddProjection<TMarks, Watermarks>().OpenAsync().AsTask();
    }

    [Theory]
    [InlineData("runs ByPartition", ProjectionOrder.ByPartition), InlineData("runs ByRecord", ProjectionOrder.ByRecord)]
    public async Task Build_of_an_earlier_release_keeps_its_rows_and_its_order(string build, ProjectionOrder order)
    {
        var rows = await BuildAsync(build);
        await ForgetRulesAsync();
        await RefusedAsync(OpenAsync<ChainProjection>(), "<DaybookEdition>1</DaybookEdition>");
        await (await OpenAsync<Acknowledged>()).DisposeAsync();

        await using var book = await OpenAsync<ChainProjection>();

        await book.WaitUntilSettledAsync();
        Assert.Equal(rows, await book.ReadModel<Chain>().GetAsync(Chain.Key));
        Assert.All(book.Projections.Status, status => Assert.Equal(order, status.Order));
        Assert.Empty(ProblemsOf(book));
    }

    [Fact]
    public async Task Build_of_an_earlier_release_that_lacks_its_declared_order_is_reported_until_a_new_version_replaces_it()
    {
        await BuildAsync("runs ByPartition");
        await ForgetRulesAsync();
        await using (var old = await OpenAsync<Declared>())
        {
            await RingAsync(old);
            Assert.Contains("Out of order", Assert.Single(ProblemsOf(old)), StringComparison.Ordinal);
        }

        await using var book = await OpenAsync<NextVersion>();

        Assert.Equal(await RingAsync(book), Chain.Of(await Bells.ByCommandAsync(book)));
        Assert.Empty(ProblemsOf(book));
    }

    [Fact]
    public Task Sink_without_an_order_is_refused() => RefusedAsync(
        new DaybookBuilder().UseMemory().UseProjectionSink(_ => new(new Testing.Clusters.HastyProjections(new())))
            .AddHandlers(typeof(Bells)).AddProjection<ChainProjection, Chain>().OpenAsync().AsTask(),
        "cannot store one position");

    [Fact]
    public async Task Build_that_has_left_the_order_is_reported_until_it_is_accepted()
    {
        await BuildAsync("has left the order");
        await ForgetRulesAsync();
        await using (var second = await OpenAsync<Acknowledged>())
        {
            await RingAsync(second);
            Assert.Contains("accept chain --order", Assert.Single(ProblemsOf(second)), StringComparison.Ordinal);
            await second.Projections.AcceptOrderAsync("chain");
            Assert.Empty(ProblemsOf(second));
        }

        await using var book = await OpenAsync<ChainProjection>();

        await RingAsync(book);
        Assert.Empty(ProblemsOf(book));
        Assert.Equal("""{"format":1,"projections":[{"name":"chain","version":1,"unorderedBuild":1}]}""",
            Encoding.UTF8.GetString((await _records.ReadAsync(BookKeys.IncompleteOf(default)))!.Value.Span));
    }

    private static IEnumerable<string> ProblemsOf(Book book) =>
        new ProgressWatch(TimeProvider.System).Look(book.Partitions, book.Projections.Status).Values.Cast<string>();

    private static async Task RefusedAsync(Task call, string text)
    {
        var refusal = await Assert.ThrowsAsync<DaybookException>(() => call);
        Assert.Contains(text, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.InvalidArgument, refusal.Code);
    }

    private static void Skip(Book book) =>
        book.Projections.Skip("chain", Assert.Single(book.Projections.Status, status => status.ParkedAt is not null).ParkedAt!.Position);

    /// <summary>Marks the build as releases up to 0.6.0 did when its other partitions passed a parked one.</summary>
    private async Task LeaveOrderAsync(Guid book, Epoch epoch)
    {
        await using var sink = new SqliteProjections(new() { Path = Path.Combine(_folder.FullName, "read-models.db") });
        sink.Bind(book);
        var writer = (IAtomicWriter)sink.Writer(new Sequenced());
        var position = await writer.ReadPositionAsync();
        var nothing = new ProjectionBatch(default, epoch, default, default, []);
        await writer.ApplyAsync(new AtomicBatch(nothing, [], position, StoredOrder.Left + position[StoredOrder.Left.Length..]));
    }

    private static async Task SendAsync(Book book)
    {
        var random = new Random(1);
        for (var number = 1; number <= 20; number++)
            await book.SendAsync(Bells.Any(random, number), new(Guid.NewGuid()));
    }

    private static async Task<Chain?> RingAsync(Book book)
    {
        await SendAsync(book);
        await book.WaitUntilSettledAsync();
        return await book.ReadModel<Chain>().GetAsync(Chain.Key);
    }

    /// <returns>The rows of the build.</returns>
    private async Task<Chain?> BuildAsync(string kind)
    {
        var book = await (kind == "runs ByPartition" ? OpenAsync<ParallelChainProjection>() : OpenAsync<Sequenced>());
        var rows = await RingAsync(book);
        var epoch = book.Projections.Status[0].Epoch;
        var id = (await book.Streams.HeadAsync()).Book;
        await book.DisposeAsync();
        if (kind == "has left the order")
            await LeaveOrderAsync(id, epoch);
        return rows;
    }

    /// <summary>Leaves the book as one that 0.6.0 has used.</summary>
    private async Task ForgetRulesAsync()
    {
        var record = await _records.ReadAsync(BookKeys.Rules);
        await _records.DeleteAsync(record!.Key, record.Version);
    }

    private Task<Book> OpenAsync<TChain>(int partitions = 8)
        where TChain : ChainProjection => Builder(partitions).AddProjection<TChain, Chain>().OpenAsync(logging: _log).AsTask();

    private DaybookBuilder Builder(int partitions) => new DaybookBuilder().UseEmbedded(_folder.FullName)
        .UseCoordinator(_ => new(_records)).Configure(o => o.Partitions = partitions).AddHandlers(typeof(Bells));

    [Projection("marks", Order = ProjectionOrder.ByPartition)]
    private class Marks : IDocumentProjection<Watermarks>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Watermarks? Apply(string key, Watermarks? document, ProjectedEvent projected) => document;
    }

    [Projection("marks")]
    private sealed class OrderedMarks : Marks;

    [Projection("chain", Order = ProjectionOrder.ByCommand)]
    private sealed class Declared : ChainProjection;

    [Projection("chain", Order = ProjectionOrder.ByRecord)]
    private sealed class Sequenced : ChainProjection;

    [Projection("chain"), DaybookEdition(1)]
    private sealed class Acknowledged : ChainProjection;

    [Projection("chain", Version = 2)]
    private sealed class NextVersion : ChainProjection;
}
