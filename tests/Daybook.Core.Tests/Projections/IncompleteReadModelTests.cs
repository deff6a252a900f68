using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Upgrading;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

/// <summary>Read models that are built after events have expired or were truncated.</summary>
public sealed class IncompleteReadModelTests
{
    private readonly ManualTime _time = new();
    private readonly ReleasedBook _book = new(builder => builder.AddHandlers(typeof(PotHandlers)));
    private readonly LogLines _log = new();
    private MemoryProjections _sink = new();
    private int _partitions = 1;

    [Fact]
    public async Task Read_model_that_had_the_events_before_they_expired_is_complete()
    {
        var last = await ExpireAsync();

        await using var book = await OpenAsync<PotSums>();
        await book.ProjectedAsync(last);

        Assert.Equal((970, null), (await book.SumAsync("a"), book.Projections.Status[0].Error));
        Assert.Empty(await _book.Records.ListAsync(BookKeys.Incomplete));
    }

    [Theory, InlineData(1), InlineData(4)]
    public async Task Rebuild_without_expired_events_answers_no_query_even_after_a_restart(int partitions)
    {
        _partitions = partitions;
        await ExpireAsync();
        _sink = new();

        for (var start = 0; start < 2; start++)
        {
            await using var book = await OpenAsync<PotSums>();

            var refused = await Assert.ThrowsAsync<DaybookException>(() => book.SumAsync("a"));

            Assert.Contains("projections accept pots", refused.Message, StringComparison.Ordinal);
            Assert.Contains(book.Projections.Status, status => status.IsIncomplete);
        }
    }

    [Fact]
    public async Task Build_that_an_earlier_release_left_incomplete_answers_only_once_that_is_accepted()
    {
        await ExpireAsync();
        await new IncompleteRecord(_book.Records, default).MarkAsync(new(PotSums.Name, 1), build: 1, default);
        await using var book = await OpenAsync<PotSums>();

        await Assert.ThrowsAsync<DaybookException>(() => book.SumAsync("a"));
        await book.Projections.AcceptIncompleteAsync(PotSums.Name, default);

        Assert.Equal(970, await book.SumAsync("a"));
    }

    [Fact]
    public async Task Read_model_of_an_earlier_release_gets_one_warning_if_events_have_expired()
    {
        var last = await ExpireAsync();
        await Upgrading.OldLevels.LowerAsync(_book.Records, level: null);

        for (var start = 0; start < 2; start++)
        {
            await using var book = await OpenAsync<PotSums>();
            await book.ProjectedAsync(last);
            Assert.Null(book.Projections.Status[0].Error);
            Assert.Single(_log.Lines, line => line.Contains("may be incomplete", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Unmarked_read_model_is_reported_if_its_journal_was_repartitioned_with_gaps()
    {
        await using (var first = await OpenAsync<PotSums>())
            await first.ProjectedAsync(await first.FillAsync("a", 1000));
        var record = (await _book.Records.ReadAsync(BookKeys.Manifest(default)))!;
        var withGaps = JournalManifest.Parse(record.Key, record.Value.Span) with { States = new JournalOffset(1) };
        await _book.Records.PutAsync(record.Key, withGaps.ToBytes(), record.Version, default);

        await using var book = await OpenAsync<PotSums>();
        await Assert.ThrowsAsync<DaybookException>(async () => await book.ProjectedAsync(await book.FillAsync("a", -30)));

        Assert.True(book.Projections.Status[0].IsIncomplete);
    }

    [Fact]
    public async Task Acceptance_covers_rebuilds_of_one_version()
    {
        var last = await ExpireAsync();
        _sink = new();
        await using (var book = await OpenAsync<PotSums>())
        {
            await Assert.ThrowsAsync<DaybookException>(() => book.ProjectedAsync(last));
            await book.Projections.AcceptIncompleteAsync(PotSums.Name, default);
            Assert.Equal(-30, await book.SumAsync("a"));
        }
        Assert.Equal("""{"format":1,"projections":[{"name":"pots","version":1,"firstBuild":1,"accepted":true}]}""", await RecordAsync());

        Assert.Equal((false, true), (await IsRebuildIncompleteAsync<PotSums>(last), await IsRebuildIncompleteAsync<LaterPotSums>(last)));
    }

    [Fact]
    public async Task Projection_parked_at_truncated_records_continues_once_that_is_accepted()
    {
        await using (var first = await OpenAsync<PotSums>())
        {
            await first.FillAsync("a", 1000);
            await ReleasedBook.TruncateAsync(first);
        }
        _sink = new();
        await using var book = await OpenAsync<PotSums>();
        var last = await book.FillAsync("a", -30);
        var parked = await Assert.ThrowsAsync<DaybookException>(() => book.ProjectedAsync(last));
        Assert.Contains("projections accept pots", parked.Message, StringComparison.Ordinal);
        Assert.True(book.Projections.Status[0].IsIncomplete);

        await book.Projections.AcceptIncompleteAsync(PotSums.Name, default);
        await book.ProjectedAsync(last);

        Assert.Equal((-30, null), (await book.SumAsync("a"), book.Projections.Status[0].Error));
    }

    [Theory]
    [InlineData("daybook_timers", 0, ErrorCode.InvalidArgument)]
    [InlineData("reaction:timers", 0, ErrorCode.InvalidArgument)]
    [InlineData("nothing", 0, ErrorCode.UnknownType)]
    [InlineData(PotSums.Name, 1, ErrorCode.InvalidArgument)]
    public async Task Only_a_read_model_of_the_application_can_be_accepted(string name, int partition, ErrorCode code)
    {
        await using var book = await _book.Builder().Configure(o => o.Partitions = 1).AddProjection<PotSums, PotSum>().AddTimers()
            .OpenAsync();

        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await book.Projections.AcceptIncompleteAsync(name, new PartitionId(partition)));

        Assert.Equal(code, refused.Code);
        Assert.Empty(await _book.Records.ListAsync(BookKeys.Incomplete));
    }

    [Theory]
    [InlineData("""{"format":2}""", ErrorCode.NewerFormat)]
    [InlineData("""{"format":1,"projections":[null]}""", ErrorCode.Corrupted)]
    public async Task Record_that_cannot_be_understood_is_refused(string json, ErrorCode code)
    {
        await _book.Records.CreateAsync("incomplete/0", Encoding.UTF8.GetBytes(json));
        var record = new IncompleteRecord(_book.Records, default);
        Assert.Equal(code, (await Assert.ThrowsAsync<DaybookException>(async () => await record.ReadAsync(new("pots", 1), default))).Code);
    }

    [Fact]
    public async Task Reloads_have_their_golden_form_in_a_record_of_the_format_that_0_6_0_reads()
    {
        const string Golden = """{"format":1,"projections":[{"name":"pot","version":734985001,"reloads":{"1":0,"2":5000000000}}]}""";
        var id = new ProjectionId("pot", 734985001);
        var record = new IncompleteRecord(_book.Records, default);
        await record.MarkReloadAsync(id, build: 1, default, default);
        await record.MarkReloadAsync(id, build: 2, new JournalOffset(5_000_000_000), default);

        Assert.Equal(Golden, await RecordAsync());
        Assert.Equal(new Dictionary<int, long> { [1] = 0, [2] = 5_000_000_000 }, (await record.ReadAsync(id, default)).Reloads);
    }

    [Fact]
    public void Only_a_promotion_carries_the_record() => Assert.Equal(
        [CopyKind.Promotion], Enum.GetValues<CopyKind>().Where(kind => BookKeys.IsCarried(BookKeys.IncompleteOf(default), kind)));

    /// <summary>Lets 1000 expire, then records -30.</summary>
    private async Task<Position> ExpireAsync()
    {
        await using (var first = await OpenAsync<PotSums>())
            await first.FillAsync("a", 1000);
        _time.Advance(TimeSpan.FromDays(40));
        await using var book = await OpenAsync<PotSums>();
        await book.Expiry!.WorkAsync(rests: false, default);
        return await book.FillAsync("a", -30);
    }

    private async Task<bool> IsRebuildIncompleteAsync<TProjection>(Position last)
        where TProjection : PotSums
    {
        _sink = new();
        await using var book = await OpenAsync<TProjection>();
        await Record.ExceptionAsync(() => book.ProjectedAsync(last));
        return book.Projections.Status[0].IsIncomplete;
    }

    private ValueTask<Book> OpenAsync<TProjection>()
        where TProjection : PotSums => _book.Builder().UseProjectionSink(_ => new(_sink)).AddProjection<TProjection, PotSum>()
        .Configure(o => o.Partitions = _partitions)
        .WithRetention(r => r.Category<Pot>(Retention.For(TimeSpan.FromDays(30)))).OpenAsync(time: _time, logging: _log);

    private async Task<string> RecordAsync() => Encoding.UTF8.GetString((await _book.Records.ReadAsync("incomplete/0"))!.Value.Span);
}
