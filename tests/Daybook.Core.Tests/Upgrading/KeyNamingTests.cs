using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>A book keeps the stream names of the release that created it.</summary>
public sealed class KeyNamingTests
{
    private static readonly TimeOnly s_time = new(11, 21, 5);

    private readonly CommandId _id = Books.NewId();
    private readonly ReleasedBook _book;
    private int _partitions = 8;

    public KeyNamingTests() => _book = new(builder => builder.Configure(o => o.Partitions = _partitions)
        .AddHandlers(typeof(CellHandlers<decimal>)).AddHandlers(typeof(CellHandlers<TimeOnly>)).AddHandlers(typeof(CellHandlers)));

    [Fact]
    public async Task Book_of_the_preview_finds_its_streams_and_retries_after_every_restart()
    {
        var rejected = Books.NewId();
        await _book.WriteAsPreviewAsync(async book =>
        {
            await book.SendAsync(new Add<decimal>(2.50m, -1), rejected);
            await book.SendAsync(new Add<decimal>(2.50m, 1), _id);
        });
        for (var sum = 1; sum < 4; sum++)
        {
            await using var book = await _book.OpenAsync();
            Assert.IsType<Outcome.Rejected>(await book.SendAsync(new Add<decimal>(2.50m, -1), rejected));
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Add<decimal>(2.50m, 1), _id));
            Assert.Equal(("cell/2.50", sum), await ReadAsync(book, 2.50m));
            await book.Send(new Add<decimal>(2.50m, 1));
        }
        Assert.Equal("""{"format":2,"naming":"Preview","mixed":false,"level":"0.6.0"}""", await RecordAsync());
    }

    [Fact]
    public async Task Truncated_book_of_the_preview_finds_its_streams_after_the_naming_record_is_lost()
    {
        _partitions = 1;
        await _book.WriteAsPreviewAsync(book => book.Send(new Add<decimal>(2.50m, 1)).AsTask());
        await using (var upgraded = await _book.OpenAsync())
            await ReleasedBook.TruncateAsync(upgraded);
        await _book.Records.DeleteAsync(BookKeys.Naming, (await _book.Records.ReadAsync(BookKeys.Naming))!.Version);

        await using var book = await _book.OpenAsync();

        Assert.Equal(("cell/2.50", 1), await ReadAsync(book, 2.50m));
    }

    [Fact]
    public async Task Book_of_the_first_release_keeps_exact_names()
    {
        await _book.WriteAsPreviewAsync(_ => Task.CompletedTask);
        await _book.WriteAsFirstReleaseAsync(book => book.Send(new Add<TimeOnly>(new(11, 21), 1)).AsTask());
        await using var book = await _book.OpenAsync();
        Assert.Equal(("cell/11:21:05", null), await ReadAsync(book, s_time));
        Assert.Equal(("cell/2.5", null), await ReadAsync(book, 2.50m));
        Assert.Equal("""{"format":2,"naming":"Exact","mixed":false,"level":"0.6.0"}""", await RecordAsync());
    }

    [Fact]
    public async Task Book_of_the_preview_that_the_first_release_only_opened_keeps_preview_names()
    {
        await _book.WriteAsPreviewAsync(book => book.Send(new Add<TimeOnly>(s_time, 1)).AsTask());
        await _book.WriteAsFirstReleaseAsync(_ => Task.CompletedTask);
        await using var book = await _book.OpenAsync();
        Assert.Equal(("cell/11:21", 1), await ReadAsync(book, s_time));
    }

    [Fact]
    public async Task Naming_outlasts_the_ledgers_of_the_preview()
    {
        _partitions = 1;
        await _book.WriteAsPreviewAsync(book => book.Send(new Add<decimal>(2.50m, 1)).AsTask());
        await using (var truncated = await _book.OpenAsync())
            await ReleasedBook.TruncateAsync(truncated);
        await using var book = await _book.OpenAsync();
        Assert.Equal(("cell/2.50", 1), await ReadAsync(book, 2.50m));
    }

    [Fact]
    public async Task Transactions_tags_and_replaced_models_follow_the_naming()
    {
        await _book.WriteAsPreviewAsync(book => book.Send(new Add<string>("counter", 1)).AsTask());
        var builder = _book.Builder();
        await using var book = await builder.OpenAsync();
        book.Adopt(ModelFactory.Build(builder.Registrations));
        await book.Send(new AddToAll([.. Enumerable.Range(1, TargetIndex.Few + 1).Select(i => i * 1.0m)]));
        await book.Send(new Count("counter", 2.0m));
        Assert.Equal(("cell/2.0", 101), await ReadAsync(book, 2.0m));
    }

    [Fact]
    public async Task Client_in_another_process_learns_the_naming_from_the_book()
    {
        await _book.WriteAsPreviewAsync(book => book.SendAsync(new Add<decimal>(2.50m, 1), _id).AsTask());
        await using var book = await _book.OpenAsync();
        var client = BookClient.Remote(new CurrentModel(_book.Builder().BuildModel(), new InjectedObjects(null)), book.Node.Book,
            new LoopbackNetwork(book.Node), new BookClosing(), book.Options, book.Scheduler, book.Time, observedAs: null);
        await client.SendAsync(new Add<decimal>(2.50m, 1), _id, null, default);
        await client.SendAsync(new AddToAll([2.50m, 3.0m]), Books.NewId(), null, default);
        Assert.Equal(new Cell(2), (await client.ReadAsync<Cell>(2.50m, null, default)).State);
        Assert.Equal(("cell/3.0", 1), await ReadAsync(book, 3.0m));
    }

    [Fact]
    public async Task Mixed_book_finds_the_streams_of_both_releases()
    {
        await _book.WriteAsPreviewAsync(book => book.SendAsync(new Add<decimal>(2.50m, 1), _id).AsTask());
        await _book.WriteAsFirstReleaseAsync(book => book.Send(new Add<decimal>(3.50m, 2)).AsTask());
        await using var book = await _book.OpenAsync();
        await book.SendAsync(new Add<decimal>(2.50m, 1), _id);
        await book.Send(new AddToAll([2.50m, 3.50m, 4.50m]));
        Assert.Equal(("cell/2.50", 2), await ReadAsync(book, 2.50m));
        Assert.Equal(("cell/3.5", 3), await ReadAsync(book, 3.50m));
        Assert.Equal(("cell/4.5", 1), await ReadAsync(book, 4.50m));
        Assert.Equal("""{"format":2,"naming":null,"mixed":true,"level":"0.6.0"}""", await RecordAsync());
    }

    [Theory]
    [InlineData(KeyNaming.Preview, "cell/2.50", 1)]
    [InlineData(KeyNaming.Exact, "cell/2.5", 2)]
    public async Task Key_with_two_streams_is_refused_until_a_naming_is_chosen(KeyNaming naming, string stream, int sum)
    {
        var later = Books.NewId();
        await _book.WriteAsPreviewAsync(book => book.SendAsync(new Add<decimal>(2.50m, 1), _id).AsTask());
        await _book.WriteAsFirstReleaseAsync(book => book.SendAsync(new Add<decimal>(2.50m, 2), later).AsTask());
        await using (var undecided = await _book.OpenAsync())
        {
            await ExpectAmbiguousAsync(() => ReadAsync(undecided, 2.50m));
            await ExpectAmbiguousAsync(() => undecided.Send(new Add<decimal>(2.50m, 4)).AsTask());
            await ExpectAmbiguousAsync(() => undecided.Send(new Count("2.5", 7.0m)).AsTask());
        }
        await (await _book.Builder().UseKeyNaming(naming).OpenAsync()).DisposeAsync();

        await using var book = await _book.OpenAsync();
        Assert.NotEqual(book.Client.Partitions.Map.Of("cell/2.50"u8), book.Client.Partitions.Map.Of("cell/2.5"u8));
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Add<decimal>(2.50m, 1), _id));
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Add<decimal>(2.50m, 2), later));
        Assert.Equal((stream, sum), await ReadAsync(book, 2.50m));
        Assert.Equal((1, 2), ((await ReadAsync(book, "2.50")).Sum, (await ReadAsync(book, "2.5")).Sum));
    }

    [Theory]
    [InlineData("11:21:05", false, "11:21", true)]
    [InlineData("03/01/2026 10:20:05.2500000", false, "03/01/2026 10:20:05", true)]
    [InlineData("03/01/2026 10:20:05.2500000 +00:00", false, "03/01/2026 10:20:05 +00:00", true)]
    [InlineData("03/01/2026 09:20:05", true, "03/01/2026 10:20:05", false)]
    [InlineData("03/01/2026 09:20:05", false, "03/01/2026 10:20:05", false)]
    public void Stream_that_may_belong_to_another_key_is_not_taken_in_a_mixed_book(
        string exact, bool hasExact, string preview, bool hasPreview)
    {
        var cell = FoldCompiler.Compile(typeof(Cell));
        Target one = new(cell.StreamOf(exact), cell, false), other = new(cell.StreamOf(preview), cell, false);
        Assert.Throws<DaybookException>(() => BookNaming.Mixed.Choose(one, hasExact, other, hasPreview));
        Assert.Equal(KeyNaming.Preview, BookNaming.Mixed.With(KeyNaming.Preview).Choose(one, hasExact, other, hasPreview));
    }

    [Theory]
    [InlineData("""{"format":3,"naming":"Other"}""", ErrorCode.NewerFormat)]
    [InlineData("""{"format":1}""", ErrorCode.Corrupted)]
    [InlineData("garbage", ErrorCode.Corrupted)]
    public async Task Record_that_cannot_be_read_keeps_the_book_closed(string record, ErrorCode code)
    {
        await _book.Records.CreateAsync(BookKeys.Naming, Encoding.UTF8.GetBytes(record));
        Assert.Equal(code, (await Assert.ThrowsAsync<DaybookException>(() => _book.OpenAsync().AsTask())).Code);
    }

    private static async Task<(string Stream, int? Sum)> ReadAsync(Book book, object key) =>
        await book.ReadAsync<Cell>(key) is var cell ? (cell.Stream.Value, cell.State?.Sum) : default;

    private static async Task ExpectAmbiguousAsync(Func<Task> use) =>
        Assert.Contains("UseKeyNaming", (await Assert.ThrowsAsync<DaybookException>(use)).Message, StringComparison.Ordinal);

    private async Task<string> RecordAsync() => Encoding.UTF8.GetString((await _book.Records.ReadAsync("book/naming"))!.Value.Span);
}
