using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Embedded;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>What a projection gets, and what is refused or reported, with and without the edition.</summary>
public sealed class OrderRuleTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly MemoryCoordinator _records = new();
    private readonly LogLines _log = new();

    private IEnumerable<string> Guesses => _log.Lines.Where(line => line.Contains("has to guess", StringComparison.Ordinal));

    public void Dispose()
    {
        _log.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Code_that_reads_positions_gets_a_warning_without_the_edition()
    {
        await using var book = await OpenAsync<ReadsPositions>();

        Assert.Contains(nameof(ReadsPositions), Assert.Single(Guesses), StringComparison.Ordinal);
        await RingAsync(book);
        Assert.All(book.Projections.Status, status => Assert.StartsWith("Guessed", status.OrderReason, StringComparison.Ordinal));
    }

    [Theory, InlineData(1), InlineData(8)]
    public async Task Edition_continues_a_build_by_command_whatever_its_code_reads(int partitions)
    {
        await using (var first = await OpenAsync<ChainProjection>(partitions))
            await RingAsync(first);

        await using var book = await OpenAsync<Strict>(partitions);

        Assert.Equal(await RingAsync(book), Chain.Of(await Bells.ByCommandAsync(book)));
        Assert.Empty(Guesses);
        Assert.Empty(ProblemsOf(book));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Edition_stops_all_partitions_at_a_failing_event(bool failsInParticipant)
    {
        await using var book = await OpenAsync<Strict>();
        var before = await RingAsync(book);
        await book.SendAsync<object>(failsInParticipant ? new RingBoth(1, 2, -2) : new Ring(2, -1), new(Guid.NewGuid()));
        await SendAsync(book);
        await Wait.UntilAsync(() => book.Projections.Status.All(status => status.State == ProjectionState.Parked), "all are parked");
        Assert.Equal(before, await book.ReadModel<Chain>().GetAsync(Chain.Key));

        Skip(book);

        Assert.Equal(await RingAsync(book), Chain.Of((await Bells.ByCommandAsync(book)).Where(each => each.Command + each.Part != -1)));
        Assert.Equal(1, book.Projections.Status.Sum(status => status.Skipped));
        Assert.Empty(ProblemsOf(book));
    }

    [Fact]
    public async Task Record_of_an_operators_action_does_not_take_a_parked_build_out_of_the_order()
    {
        await using var book = await OpenAsync<ChainProjection>();
        var failing = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Ring(2, -1), new(Guid.NewGuid()))).Position;
        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.ParkedAt is not null), "it is parked");

        EventData[] action = [new(OperatorAction.Type, "{}"u8.ToArray())];
        var recorded = await book.Streams.AppendAsync(OperatorAction.Stream, ExpectedVersion.Any, action, new(Guid.NewGuid()));
        var position = Assert.IsType<Outcome.Accepted>(recorded).Position;
        Assert.NotEqual(failing.Partition, position.Partition);
        await book.Projections.WaitForAsync("chain", position);
        Skip(book);

        Assert.Equal(await RingAsync(book), Chain.Of((await Bells.ByCommandAsync(book)).Skip(1)));
        Assert.DoesNotContain(book.Projections.Status, status => status.HasLeftOrder);
    }

    [Theory, InlineData("runs ByPartition"), InlineData("runs ByRecord"), InlineData("has left the order")]
    public async Task Edition_refuses_a_build_in_another_order_unless_it_asks_for_none(string cause)
    {
        await using (var first = await OpenFirstAsync())
            await (cause == "has left the order" ? LeaveOrderAsync(first) : RingAsync(first));

        await RefusedAsync(OpenAsync<Strict>(), $"{cause}. Raise the Version");

        await using var book = await OpenAsync<StrictByPartition>();
        await RingAsync(book);
        Assert.Empty(ProblemsOf(book));

        Task<Book> OpenFirstAsync() => cause switch
        {
            "runs ByPartition" => OpenAsync<ParallelChainProjection>(),
            "runs ByRecord" => OpenAsync<ReadsPositions>(),
            _ => OpenAsync<ChainProjection>(),
        };
    }

    [Fact]
    public async Task Refusal_names_every_build_in_another_order()
    {
        await using (var first = await OpenBothAsync<ParallelChainProjection, Marks>())
        {
            await RingAsync(first);
            await Wait.UntilAsync(() => first.Projections.Status.Count(each => each.State == ProjectionState.Running) == 16, "both run");
        }

        var refusal = await Assert.ThrowsAsync<DaybookException>(OpenBothAsync<Strict, StrictMarks>);

        Assert.Contains($"'{typeof(Strict)}'", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"'{typeof(StrictMarks)}'", refusal.Message, StringComparison.Ordinal);

        Task<Book> OpenBothAsync<TChain, TMarks>()
            where TChain : ChainProjection
            where TMarks : Marks => Builder(8).AddProjection<TChain, Chain>().AddProjection<TMarks, Watermarks>().OpenAsync().AsTask();
    }

    [Fact]
    public async Task Older_book_gets_the_edition_by_following_the_refusals()
    {
        await _records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V04)));
        await using (var old = await OpenAsync<Declared>())
        {
            await RingAsync(old);
            Assert.Contains("Out of order", Assert.Single(ProblemsOf(old)), StringComparison.Ordinal);
            await RefusedAsync(old.Projections.AcceptOrderAsync("chain").AsTask(), "upgrade finalize");
        }
        await RefusedAsync(OpenAsync<NextStrict>(), "upgrade finalize");
        await using (var old = await OpenAsync<Declared>())
            await old.Admin.FinalizeUpgradeAsync();
        await RefusedAsync(OpenAsync<Strict>(), "Raise the Version");

        await using var book = await OpenAsync<NextStrict>();

        Assert.Equal(await RingAsync(book), Chain.Of(await Bells.ByCommandAsync(book)));
        Assert.Empty(ProblemsOf(book));
    }

    [Fact]
    public Task Edition_refuses_a_sink_without_an_order() => RefusedAsync(
        new DaybookBuilder().UseMemory().UseProjectionSink(_ => new(new Testing.Clusters.HastyProjections(new())))
            .AddHandlers(typeof(Bells)).AddProjection<Strict, Chain>().OpenAsync().AsTask(),
        "cannot store one position");

    [Fact]
    public async Task Build_that_has_left_the_order_is_reported_until_it_is_accepted()
    {
        await new IncompleteRecord(_records, default).AcceptOrderAsync(new("chain", 1), 1, default); // for a file that was deleted since
        await using (var first = await OpenAsync<ChainProjection>())
        {
            await RingAsync(first);
            await RefusedAsync(first.Projections.AcceptOrderAsync("chain").AsTask(), "nothing to accept");
            await LeaveOrderAsync(first);
            Assert.Contains("accept chain --order", Assert.Single(ProblemsOf(first)), StringComparison.Ordinal);
        }
        await using (var second = await OpenAsync<ChainProjection>())
        {
            await RingAsync(second);
            Assert.Single(ProblemsOf(second));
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

    private static async Task LeaveOrderAsync(Book book)
    {
        await book.SendAsync(new Ring(2, -1), new(Guid.NewGuid()));
        await SendAsync(book);
        await Wait.UntilAsync(() => book.Projections.Status[0].HasLeftOrder, "other partitions have continued");
        Skip(book);
        await book.WaitUntilSettledAsync();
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

    [Projection("marks"), DaybookEdition(1)]
    private sealed class StrictMarks : Marks;

    [Projection("chain")]
    private class ReadsPositions : ChainProjection, IDocumentProjection<Chain>
    {
        IEnumerable<string> IDocumentProjection<Chain>.KeysOf(ProjectedEvent projected) =>
            projected.Recorded.Position.Offset.Value >= 0 ? [Chain.Key] : [];
    }

    [Projection("chain", Order = ProjectionOrder.ByCommand)]
    private sealed class Declared : ChainProjection;

    [Projection("chain"), DaybookEdition(1)]
    private sealed class Strict : ReadsPositions;

    [Projection("chain", Version = 2), DaybookEdition(1)]
    private sealed class NextStrict : ReadsPositions;

    [Projection("chain", Order = ProjectionOrder.ByPartition), DaybookEdition(1)]
    private sealed class StrictByPartition : ChainProjection;
}
