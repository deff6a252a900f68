using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Events;

/// <summary>The column that sorts the events table in the book's order.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class SequenceTests(SharedPostgres postgres)
{
    public static TheoryData<string> Sinks => [TableBook.Postgres, TableBook.Sqlite];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task Rows_sort_as_their_events_were_emitted(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        for (var i = 0; i < 30; i++)
            await book.SendAsync(new Pay($"z{i}", $"a{i}", 1));
        await book.MirroredAsync();

        Assert.Equal(string.Join(' ', Enumerable.Range(0, 30).Select(i => $"account/z{i} account/a{i}")),
            await book.QueryAsync($"select stream from {book.Table} order by sequence"));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task Table_without_the_column_gets_it_and_keeps_its_rows_and_the_views_of_users(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await book.SendAsync(new Pay("a", "b", 1));
        await book.MirroredAsync();
        await book.CloseAsync();
        await DropColumnAsync(book);
        await book.QueryAsync($"create view mine as select stream from {book.Table}");

        await book.OpenAsync();
        await book.SendAsync(new Pay("d", "c", 1));

        Assert.Equal(4, await book.MirroredAsync());
        Assert.Equal("account/a account/b account/d account/c",
            await book.QueryAsync($"select stream from {book.Table} order by sequence nulls first, stream"));
        Assert.Equal("2|4", await book.QueryAsync($"select count(sequence), (select count(*) from mine) from {book.Table}"));
        await DeletedEventTests.RebuildAsync(book);
        await book.MirroredAsync();
        Assert.Equal("4", await book.QueryAsync($"select count(sequence) from {book.Table}"));
    }

    private static async Task DropColumnAsync(TableBook book)
    {
        if (book.Database is null)
        {
            await book.QueryAsync($"drop index daybook_events_by_sequence; alter table {book.Table} drop column sequence");
            return;
        }
        const string Usage = "from information_schema.view_table_usage where view_name like '%events%' and view_schema = 'daybook'";
        var views = await book.QueryAsync($"select format('create view daybook.%I as table daybook.%I;', view_name, table_name) {Usage}");
        var table = await book.QueryAsync($"select distinct quote_ident(table_name) {Usage}");
        await book.QueryAsync($"alter table daybook.{table} drop column sequence cascade; {views}");
    }
}
