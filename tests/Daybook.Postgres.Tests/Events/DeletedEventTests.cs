using Daybook.Core.Features;
using Daybook.Postgres.Operations;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Tiering;

namespace Daybook.Postgres.Tests.Events;

/// <summary>The events table loses the events that the journal loses.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class DeletedEventTests(SharedPostgres postgres)
{
    private static readonly string s_padding = new('x', 2000);

    public static TheoryData<string> Sinks => RowTests.Sinks;

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task Expired_events_leave_the_table(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await book.SendAsync(new Pay("0", "1", 1, "first note"));
        await book.SendAsync(new Join("17", "Ann", "ann@example.com"));
        await FillUntilLateCommitAsync(book);
        Assert.True(await book.HoldsAsync("first note"));

        await book.OpenAsync(Expiring);
        var before = await book.MirroredAsync();
        await book.Book.Expiry!.WorkAsync(rests: false, default);
        Assert.InRange(await book.MirroredAsync(), 2, before / 2);
        await Wait.UntilAsync(async () => !await book.HoldsAsync("first note"), "no trace is left");
        await AssertSoundAsync(book);
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks)), Soak]
    public async Task Row_follows_the_ledger_that_stores_its_event_if_a_later_one_commits_it(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        var late = await FillUntilLateCommitAsync(book);
        var at = $"partition = {late.Partition} and position = {late.Offset}";
        var row = (await book.SelectAsync("stream, version", at)).Split('|');

        await book.Book.Admin.RedactAsync(new(new(row[0]), [long.Parse(row[1], null)], [new("note")], "PCI"), TableBook.Limit);
        Assert.Equal("[redacted]", await book.SelectAsync("body ->> 'note'", at));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks)), Soak]
    public async Task Table_follows_an_expiry_that_happened_without_it(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await PayAsync(book, 3);
        Assert.Equal(6, await book.MirroredAsync());
        await book.OpenAsync(hasTable: false);
        await PayAsync(book, 3);
        await book.OpenAsync(Expiring, hasTable: false);
        await book.Book.Expiry!.WorkAsync(rests: false, default);

        await book.OpenAsync();
        Assert.Equal(2, await book.MirroredAsync());
        await AssertSoundAsync(book);
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task Truncated_events_leave_the_table_and_a_new_table_starts_after_them(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        var late = await FillUntilLateCommitAsync(book);
        for (var round = 0; round < 50; round++) // beyond the command window and a recovery point
            await RushAsync(book, "");
        var before = await book.MirroredAsync();

        await Wait.UntilAsync(async () => (await book.Book.TruncateAsync(late.Partition, late.Offset)).Value > 0, "the journal is cut");
        var kept = await book.MirroredAsync();
        Assert.InRange(kept, 1, before - 1);
        Assert.Equal("", await book.SelectAsync("1", $"partition = {late.Partition} and position = {late.Offset}"));

        await RebuildAsync(book);
        Assert.Equal(kept, await book.MirroredAsync());
        await AssertSoundAsync(book);
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks)), Soak]
    public async Task Repartitioned_book_has_the_same_rows_at_new_positions(string sink)
    {
        const string Columns = "stream, version, type, time, command_id, body";
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await RushAsync(book, "note");
        await book.MirroredAsync();
        var rows = await book.SelectAsync(Columns);

        await book.Book.Admin.RepartitionAsync(book.Stores("larger"), partitions: 5);
        (book.Place, book.Partitions) = ("larger", 5);
        await book.OpenAsync();
        await book.MirroredAsync();
        Assert.Equal(rows, await book.SelectAsync(Columns));
        Assert.Equal("", await book.QueryAsync($"select transaction_id from {book.Table} group by 1 having count(*) <> 2"));
    }

    [Fact, Soak]
    public async Task Older_sqlite_file_is_filled_again_and_loses_what_has_expired_since()
    {
        await using var book = new TableBook(null);
        await book.OpenAsync();
        await PayAsync(book, 3);
        await book.MirroredAsync();
        await book.CloseAsync();
        var file = Path.Combine(book.Folder, "read-models.db");
        File.Copy(file, $"{book.Folder}.old");
        await book.OpenAsync(Expiring);
        await PayAsync(book, 1);
        await book.Book.Expiry!.WorkAsync(rests: false, default);
        Assert.Equal(2, await book.MirroredAsync());

        File.Move($"{book.Folder}.old", file, overwrite: true);
        await book.CaughtUpAsync();
        Assert.Equal(2, await book.MirroredAsync());
    }

    [Fact]
    public async Task Purge_of_sqlite_fails_while_a_reader_keeps_the_deleted_rows_in_the_log()
    {
        await using var book = new TableBook(null);
        await book.OpenAsync(Expiring);
        await book.SendAsync(new Pay("a", "b", 1, "first note"));
        await PayAsync(book, 1);
        await book.OpenAsync(Expiring);
        await book.MirroredAsync();
        await using (var reader = await book.ConnectAsync())
        {
            await using var holding = reader.CreateCommand();
            holding.CommandText = "begin; select count(*) from projection_events";
            await holding.ExecuteNonQueryAsync();
            await book.Book.Expiry!.WorkAsync(rests: false, default);
            Assert.Equal(ErrorCode.Unavailable, (await Assert.ThrowsAsync<DaybookException>(book.PurgeAsync)).Code);
        }
        await book.PurgeAsync();
        Assert.False(await book.HoldsAsync("first note"));
    }

    internal static async Task RebuildAsync(TableBook book)
    {
        if (book.Database is not null)
        {
            await Operations(book).RebuildAsync("events", cancellationToken: TableBook.Limit);
            return;
        }
        await book.CloseAsync();
        await book.QueryAsync("drop table projection_events");
        await book.OpenAsync();
    }

    private static ProjectionOperations Operations(TableBook book) => new(new() { ConnectionString = book.Database! }, TextWriter.Null);

    private static DaybookBuilder Expiring(DaybookBuilder builder) =>
        builder.WithRetention(r => r.Category<Account>(Retention.Last(1)).Every = Timeout.InfiniteTimeSpan);

    private static async Task AssertSoundAsync(TableBook book)
    {
        Assert.All(book.Book.Projections.Status, status => Assert.Null(status.Error));
        if (book.Database is not null)
            Assert.True(await Operations(book).VerifyAsync("events", cancellationToken: TableBook.Limit));
    }

    private static async Task PayAsync(TableBook book, int times)
    {
        for (var i = 0; i < times; i++)
            await book.SendAsync(new Pay("a", "b", 1));
    }

    private static async Task RushAsync(TableBook book, string note) =>
        await Task.WhenAll(Enumerable.Range(0, 64).Select(i => book.SendAsync(new Pay($"{i}", $"{(i * 7) + 101}", 1, note))));

    /// <returns>The position of a commit whose events are stored in the ledger before it.</returns>
    private static async Task<Position> FillUntilLateCommitAsync(TableBook book)
    {
        var marks = book.Database is null ? "daybook_event_marks" : "daybook.daybook_marks_events_v1_b1";
        var late = "";
        await Wait.UntilAsync(
            async () =>
            {
                await Task.WhenAll(Enumerable.Range(0, 64).Select(KeepPayingAsync));
                await book.CaughtUpAsync();
                return (late = await book.QueryAsync($"select partition || '@' || name from {marks} where kind = 'late' limit 1")) != "";
            },
            "a ledger ends inside a transaction");
        await RushAsync(book, "");
        Assert.True(Position.TryParse(late, out var position));
        return position;

        // A ledger that is full in a pause between payments would end there, with no transaction open.
        async Task KeepPayingAsync(int client)
        {
            for (var i = 0; i < 8; i++)
                await book.SendAsync(new Pay($"{client}", $"{(client * 7) + 101 + i}", 1, s_padding));
        }
    }
}
