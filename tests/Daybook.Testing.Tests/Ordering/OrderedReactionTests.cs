using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Tiering;

namespace Daybook.Testing.Tests.Ordering;

[Slow]
public sealed class OrderedReactionTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryCoordinator _records = new();
    private readonly Hearing _hearing = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Reaction_gets_whole_commands_as_they_were_emitted()
    {
        await using var book = await OpenAsync<OrderedEar>();

        await Peals.SendAsync(book);
        await book.WaitUntilSettledAsync();

        Assert.Equal(await Bells.ByCommandAsync(book), _hearing.Rings);
        Assert.All(book.Projections.Status, status => Assert.Equal(ProjectionOrder.ByCommand, status.Order));
    }

    [Fact]
    public async Task Restart_repeats_nothing_that_was_handled_ahead_of_the_checkpoint()
    {
        var all = await RecordOvertakingAsync();
        await RunUntilParkedAsync<OrderedEar>();
        Assert.NotEmpty(await AheadAsync());

        await FinishAsync<OrderedEar>();

        Assert.Equal(all, _hearing.Rings);
        Assert.Empty(await AheadAsync());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Parked_participant_holds_back_all_later_events(bool skips)
    {
        var cracked = new Rang(12, 2);
        _hearing.FailsAt = cracked;
        await using var book = await OpenAsync<OrderedEar>();
        await Peals.SendAsync(book);
        var parked = await ParkedAsync(book);
        var all = await Bells.ByCommandAsync(book);
        Assert.Equal(all.TakeWhile(each => each != cracked), _hearing.Rings);

        _hearing.FailsAt = skips ? cracked : null;
        if (skips)
            book.Projections.Skip(parked.Projection.Name, parked.ParkedAt!.Position);
        else
            book.Projections.Retry(parked.Projection.Name, parked.Partition);
        await book.WaitUntilSettledAsync();

        Assert.Equal(all.Where(each => each != _hearing.FailsAt), _hearing.Rings);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Switching_InOrder_skips_nothing(bool turnsOn)
    {
        var all = await RecordOvertakingAsync();

        await (turnsOn ? RunUntilParkedAsync<Ear>() : RunUntilParkedAsync<OrderedEar>());
        await (turnsOn ? FinishAsync<OrderedEar>() : FinishAsync<Ear>());

        Assert.Empty(all.Except(_hearing.Rings));
        AssertStreamsAreInOrder();
    }

    [Fact]
    public async Task Lost_sink_and_an_earlier_progress_skip_nothing()
    {
        var all = await RecordOvertakingAsync();
        await RunUntilParkedAsync<OrderedEar>();
        foreach (var record in (await ProgressAsync()).Where((_, index) => index % 2 == 0))
            await _records.UpdateAsync(record.Key, ProgressState.Parse(record).UpTo(default).ToBytes(), record.Version);

        _hearing.FailsAt = null;
        await using var book = await Builder().UseSqliteProjections(_folder["new.db"]).AddReaction<OrderedEar>().OpenAsync(_hearing);
        await book.WaitUntilSettledAsync();

        Assert.Equal(all, _hearing.Rings.Distinct());
    }

    [Theory, InlineData(8, 16, 3), InlineData(1, 5, 1)]
    public async Task Every_view_of_a_repartitioned_book_has_the_emitted_order(params int[] counts)
    {
        List<Rang> all;
        await using (var first = await Copy(0).OpenAsync())
        {
            await Peals.SendAsync(first);
            all = await Bells.ByCommandAsync(first);
        }
        for (var step = 1; step < counts.Length; step++)
        {
            await using (var old = await Copy(step - 1).OpenAsync())
                await old.Admin.RepartitionAsync(new DaybookBuilder().UseEmbedded(_folder[$"{step}"]), counts[step]);
            await using var book = await (step == 1 ? Copy(step).AddReaction<OrderedEar>() : Copy(step)).OpenAsync(_hearing);
            await book.WaitUntilSettledAsync();

            Assert.Equal(all, await Bells.ByCommandAsync(book));
            Assert.Equal(all, await Bells.ByRecordAsync(book));
            Assert.Equal(all, _hearing.Rings);
            var busiest = StreamId.For("bell", "0");
            Assert.Equal(_hearing.Events.Where(each => each.Recorded.Stream == busiest).Select(each => each.Recorded.Version),
                await book.Streams.ReadAsync(busiest).Select(each => each.Version).ToListAsync());
        }

        DaybookBuilder Copy(int step) => new DaybookBuilder().UseEmbedded(_folder[$"{step}"]).AddHandlers(typeof(Peals))
            .Configure(options => options.Partitions = counts[step]);
    }

    private static async Task<ProjectionStatus> ParkedAsync(Book book)
    {
        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.ParkedAt is not null), "a parked partition");
        return Assert.Single(book.Projections.Status, status => status.State == ProjectionState.Parked);
    }

    private void AssertStreamsAreInOrder() => Assert.All(
        _hearing.Events.GroupBy(each => each.Recorded.Stream, each => each.Recorded.Version.Value),
        versions => Assert.Equal(versions.Distinct().Order(), versions.Distinct()));

    /// <summary>Records commands, and makes the reaction fail at one whose first event is stored before that of an earlier one.</summary>
    /// <returns>All events, by command.</returns>
    private async Task<List<Rang>> RecordOvertakingAsync()
    {
        await using var book = await Builder().OpenAsync();
        List<Rang> all = [];
        for (var round = 0; _hearing.FailsAt is null; round++)
        {
            Assert.InRange(round, 0, 20);
            await Peals.SendAsync(book, round);
            all = await Bells.ByCommandAsync(book);
            var at = await book.Streams.ReadAllAsync().ToDictionaryAsync(each => (Rang)each.Deserialize(), each => each.Recorded.Position);
            _hearing.FailsAt = all.Where((later, index) => later.Part == 0 && all.Take(index).Any(
                earlier => at[earlier].Partition == at[later].Partition && at[earlier].Offset > at[later].Offset)).LastOrDefault();
        }
        return all;
    }

    private async Task RunUntilParkedAsync<TEar>()
        where TEar : Ear
    {
        await using var book = await OpenAsync<TEar>();
        await ParkedAsync(book);
    }

    private async Task FinishAsync<TEar>()
        where TEar : Ear
    {
        _hearing.FailsAt = null;
        await using var book = await OpenAsync<TEar>();
        await book.WaitUntilSettledAsync();
    }

    private Task<CoordinationRecord[]> ProgressAsync() =>
        Task.WhenAll(Enumerable.Range(0, 8).Select(async partition => (await _records.ReadAsync($"reactions/ear.{partition}"))!));

    private async Task<IEnumerable<HandledRecord>> AheadAsync() =>
        (await ProgressAsync()).SelectMany(record => ProgressState.Parse(record).Ahead ?? []);

    private DaybookBuilder Builder() =>
        new DaybookBuilder().UseEmbedded(_folder.Path).UseCoordinator(_ => new(_records)).AddHandlers(typeof(Peals));

    private ValueTask<Book> OpenAsync<TEar>()
        where TEar : Ear => Builder().AddReaction<TEar>().OpenAsync(_hearing);
}
