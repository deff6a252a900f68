using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Projections;
using Daybook.Core.Tests.Reading;
using Daybook.Core.Tests.Upgrading;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Shapes;

/// <summary>Aggregates stay readable when their events are deleted, whichever program does it or comes next.</summary>
public sealed class DeletedEventTests
{
    private readonly ReleasedBook _book = new(builder => builder.Configure(o => o.Partitions = 1));

    [Fact]
    public async Task Program_without_a_state_truncates_nothing()
    {
        await FillAsync();
        await using (var job = await _book.OpenAsync())
        {
            var refused = await Assert.ThrowsAsync<DaybookException>(() => ReleasedBook.TruncateAsync(job));
            Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
            Assert.Contains("RetireCategory(\"pot\")", refused.Message, StringComparison.Ordinal);
        }

        await using var book = await Application().OpenAsync();
        Assert.Equal(new Pot(1000), (await book.ReadAsync<Pot>("a")).State);
    }

    [Fact]
    public async Task Category_without_streams_needs_no_state()
    {
        await (await Application().OpenAsync()).DisposeAsync();
        await using var book = await _book.OpenAsync();
        await ReadingBed.AppendAsync(book, "notes");

        await ReleasedBook.TruncateAsync(book);

        Assert.NotEqual(default, await book.TruncateAsync(default, default));
    }

    [Fact]
    public async Task Events_of_a_retired_category_are_truncated()
    {
        await FillAsync();
        await using var book = await _book.Builder().RetireCategory("pot").OpenAsync();

        await ReleasedBook.TruncateAsync(book);

        await ExpectDeletedAsync(book);
    }

    [Fact]
    public async Task State_with_a_new_optional_member_is_read_after_its_events_have_expired_once_its_fold_is_accepted()
    {
        var time = await FillAndExpireAsync();

        var refusal = await Assert.ThrowsAsync<DaybookException>(
            async () => await _book.Builder().AddAggregate<LabelledPot>().OpenAsync(time: time));
        await using var book = await _book.Builder().AddAggregate<LabelledPot>().Accepting(refusal).OpenAsync(time: time);

        await ExpectDeletedAsync(book);
        Assert.Equal(new LabelledPot(1000), (await book.ReadAsync<LabelledPot>("a")).State);
    }

    [Fact]
    public async Task Release_that_cannot_read_a_snapshot_of_expired_events_is_refused_until_it_accepts_that()
    {
        var time = await FillAndExpireAsync();
        var records = await _book.Records.ListAsync(BookKeys.Shapes);

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await Renaming().OpenAsync(time: time));

        var shape = Renaming().BuildModel().Shapes.Types.Single(type => type.Name == "pot");
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.All(["'pot/a'", $"AcceptShape(\"pot\", \"{shape.Id}\")"],
            text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
        Assert.Equal(records.Count, (await _book.Records.ListAsync(BookKeys.Shapes)).Count);
        await using var book = await Renaming().AcceptShape("pot", shape.Id).OpenAsync(time: time);
        Assert.Equal(new RenamedPot(0), (await book.ReadAsync<RenamedPot>("a")).State);
    }

    [Fact]
    public async Task Release_check_reads_an_aggregate_that_has_no_event_left()
    {
        await FillAsync();
        await using (var old = await Application().OpenAsync())
            await ReleasedBook.TruncateAsync(old);

        var failures = await ReleaseCheck.RunAsync(Renaming(), (_, stream, _, _) => stream.Value, progress: null, default);

        Assert.Equal("pot/a", Assert.Single(failures));
    }

    [Fact]
    public async Task State_may_change_freely_if_only_other_aggregates_have_lost_events()
    {
        await using (var old = await Application().Configure(o => o.SnapshotEvery = 1).OpenAsync())
        {
            await old.Send(new Add<string>("first", 1));
            await ReleasedBook.TruncateAsync(old);
            await old.FillAsync("a", 1000);
        }

        await using var book = await Renaming().OpenAsync();

        Assert.Equal(new RenamedPot(1000), (await book.ReadAsync<RenamedPot>("a")).State);
    }

    private static async Task ExpectDeletedAsync(Book book) => Assert.Equal(ErrorCode.Truncated,
        (await Assert.ThrowsAsync<DaybookException>(async () => await book.Streams.ReadAsync(new StreamId("pot/a")).ToListAsync())).Code);

    private DaybookBuilder Application() => _book.Builder().AddHandlers(typeof(PotHandlers));

    private DaybookBuilder Renaming() => _book.Builder().AddAggregate<RenamedPot>();

    private async Task<ManualTime> FillAndExpireAsync()
    {
        var time = new ManualTime();
        await FillAsync(time);
        time.Advance(TimeSpan.FromDays(40));
        var expiring = Application().WithRetention(r => r.Category<Pot>(Retention.For(TimeSpan.FromDays(30))));
        await using var old = await expiring.OpenAsync(time: time);
        await old.Expiry!.WorkAsync(rests: false, default);
        return time;
    }

    private async Task FillAsync(TimeProvider? time = null)
    {
        await using var book = await Application().OpenAsync(time: time);
        await book.FillAsync("a", 1000);
    }

    [Aggregate("pot")]
    public sealed record RenamedPot(int Total)
    {
        public static RenamedPot Create(PotFilled e) => new(e.Amount);

        public RenamedPot Apply(PotFilled e) => new(Total + e.Amount);
    }

    [Aggregate("pot")]
    public sealed record LabelledPot(int Amount, string? Label = null)
    {
        public static LabelledPot Create(PotFilled e) => new(e.Amount);

        public LabelledPot Apply(PotFilled e) => this with { Amount = Amount + e.Amount };
    }
}
