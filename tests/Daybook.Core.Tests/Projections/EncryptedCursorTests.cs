using System.Buffers.Text;
using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Tenants;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Projections.Queries;

namespace Daybook.Core.Tests.Projections;

/// <summary>A client can neither read nor make the cursors of a book.</summary>
public sealed class EncryptedCursorTests
{
    private const string Record = "features/cursor-key";

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Cursor_shows_no_key_and_outlives_a_restart()
    {
        string cursor;
        await using (var first = await FilledAsync())
            cursor = (await QueryOf(first).PageAsync(1)).Next!;
        await using var book = await OpenAsync();

        Assert.False(ShowsKey(cursor));
        Assert.Equal("bob-hidden", Assert.Single((await QueryOf(book).PageAsync(5, cursor)).Items).Key);
        Assert.Matches("""^\{"format":1,"key":"[0-9A-F]{64}"\}$""",
            Encoding.UTF8.GetString((await _coordinator.ReadAsync(Record))!.Value.Span));
    }

    [Fact]
    public async Task Changed_shortened_or_plain_cursor_is_rejected()
    {
        await using var book = await FilledAsync();
        var bytes = Base64Url.DecodeFromChars((await QueryOf(book).PageAsync(1)).Next);
        var plain = (await book.ReadModel<Standing>().OfSink.Query().OrderBy(standing => standing.Points).PageAsync(1)).Next!;
        var changed = bytes.Select((_, at) => bytes.Select((value, i) => (byte)(i == at ? value ^ 1 : value)).ToArray());

        foreach (var cursor in changed.Concat([bytes[..1], bytes[..^1]]).Select(each => Base64Url.EncodeToString(each)).Append(plain))
            await ClubBook.FailsAsync(ErrorCode.InvalidArgument, QueryOf(book).PageAsync(1, cursor).AsTask());
    }

    [Fact]
    public async Task Cursors_stay_plain_while_the_last_release_may_run()
    {
        await _coordinator.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V06)));
        await using var book = await FilledAsync();

        Assert.True(ShowsKey((await QueryOf(book).PageAsync(1)).Next!));
        Assert.Null(await _coordinator.ReadAsync(Record));
        await book.Admin.FinalizeUpgradeAsync();

        Assert.False(ShowsKey((await QueryOf(book).PageAsync(1)).Next!));
    }

    [Fact]
    public async Task Damaged_key_is_an_error_that_names_its_record()
    {
        await using var book = await FilledAsync();
        await _coordinator.CreateAsync(Record, """{"format":1,"key":"00"}"""u8.ToArray());

        var error = await ClubBook.FailsAsync(ErrorCode.Corrupted, QueryOf(book).PageAsync(1).AsTask());

        Assert.Contains(Record, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Encrypted_cursor_keeps_its_format() => Assert.Equal(
        "A2z5eNZdAt_J3qD7S17l0yK8skdu68DcqIbNuKoGuMY7NSty5WIzStvkUVN6A9yDQkuR1eU9ke415iyatQ",
        Base64Url.EncodeToString(new CursorCipher(new byte[32]).Encrypt("cursor"u8.ToArray())));

    private static bool ShowsKey(string cursor) => Base64Url.DecodeFromChars(cursor).AsSpan().IndexOf("ann-hidden"u8) >= 0;

    private static DocumentQuery<Standing> QueryOf(Book book) => book.ReadModel<Standing>().Query().OrderBy(standing => standing.Points);

    private async Task<Book> FilledAsync()
    {
        var book = await OpenAsync();
        foreach (var member in new[] { "ann-hidden", "bob-hidden" })
            await book.SendAsync(new Join(member, member, "red"), CommandId.From("join", member));
        return book;
    }

    private ValueTask<Book> OpenAsync() => new DaybookBuilder().UseMemory().UseLedgers(_ => new(_ledgers))
        .UseCoordinator(_ => new(_coordinator)).Configure(options => options.FinalizeUpgradeAfter = null)
        .AddHandlers(typeof(ClubHandlers)).AddTimers().AddProjection<Standings, Standing>().OpenAsync();
}
