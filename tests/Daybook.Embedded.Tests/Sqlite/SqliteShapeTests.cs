using Daybook.Projections;
using Daybook.Testing.Compliance;

namespace Daybook.Embedded.Tests.Sqlite;

/// <summary>A release changes the document type of a projection, and keeps its version.</summary>
public sealed class SqliteShapeTests
{
    [Fact]
    public async Task Renamed_member_stops_the_projection_and_its_readers_instead_of_reading_zero()
    {
        await using var books = await FilledAsync();
        await using var next = books.Open();
        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await next.Writer(new Changed<Renamed>()).StartAsync(default, new Epoch(2)));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.All(["'Total'", "raise the Version"], text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
        await Assert.ThrowsAsync<DaybookException>(async () => await next.ReadModel(new Changed<Renamed>()).GetAsync("a"));
    }

    [Fact]
    public async Task Renamed_member_fails_the_start_of_a_book()
    {
        await using var books = await FilledAsync();
        var next = new DaybookBuilder().UseMemory().UseProjectionSink(_ => new(books.Open())).AddProjection<Changed<Renamed>, Renamed>();

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await next.OpenAsync());

        Assert.Contains("does not match its stored documents", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Optional_member_is_added_and_rolled_back()
    {
        await using var books = await FilledAsync();
        await using var next = books.Open();
        await next.Writer(new Changed<Grown>()).StartAsync(default, new Epoch(2));
        Assert.Equal(new Grown(5), await next.ReadModel(new Changed<Grown>()).GetAsync("a"));
        Assert.Equal(new JournalOffset(1), await books.Writer.StartAsync(default, new Epoch(3)));
    }

    [Fact]
    public async Task Default_that_stored_documents_depend_on_cannot_change()
    {
        await using var books = await FilledAsync();
        await using var next = books.Open();
        await next.Writer(new Changed<InKuna>()).StartAsync(default, new Epoch(2));
        await using var last = books.Open();
        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await last.Writer(new Changed<InEuro>()).StartAsync(default, new Epoch(3)));
        Assert.Contains("Keep its default", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Type_changes_freely_while_there_are_no_documents()
    {
        await using var books = new SqliteBooks();
        await books.Writer.StartAsync(default, new Epoch(1));
        await using var next = books.Open();
        await next.Writer(new Changed<Renamed>()).StartAsync(default, new Epoch(2));
        Assert.DoesNotContain("sum", books.Query("SELECT shape FROM daybook_shapes"), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Table_of_shapes_is_written_and_read_as_pinned()
    {
        const string table = "CREATE TABLE daybook_shapes (name TEXT NOT NULL, shape TEXT NOT NULL, checksum INTEGER NOT NULL) STRICT";
        const string row = "'projection_tally_v1', '{ Count: long, Note: string, Sum: decimal }', 2858134001";
        await using var books = await FilledAsync();
        Assert.Equal(table, books.Query("SELECT sql FROM sqlite_schema WHERE name = 'daybook_shapes'"));
        Assert.Equal(row, books.Query("SELECT printf('%Q, %Q, %d', name, shape, checksum) FROM daybook_shapes WHERE rowid = 1"));
        Assert.StartsWith("{ Count: long, Note: string, Sum: decimal }\n{\"",
            books.Query("SELECT shape FROM daybook_shapes WHERE rowid = 2"), StringComparison.Ordinal);
        books.Sql($"DROP TABLE daybook_shapes; {table}; INSERT INTO daybook_shapes VALUES ({row})");
        await using var next = books.Open();
        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await next.Writer(new Changed<Renamed>()).StartAsync(default, new Epoch(2)));
        Assert.Contains("does not match its stored documents", refused.Message, StringComparison.Ordinal);
    }

    private static async Task<SqliteBooks> FilledAsync()
    {
        var books = new SqliteBooks();
        await books.Writer.StartAsync(default, new Epoch(1));
        await books.Writer.ApplyAsync(SqliteBooks.Batch(0, new Added(5, "a")));
        return books;
    }

    internal sealed record Renamed(decimal Total);

    internal sealed record Grown(decimal Sum, string? Note = null);

    internal sealed record InKuna(long Count, decimal Sum, string? Note, string Currency = "HRK");

    internal sealed record InEuro(long Count, decimal Sum, string? Note, string Currency = "EUR");

    [Projection("tally")]
    private sealed class Changed<T> : IDocumentProjection<T>
        where T : class
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public T? Apply(string key, T? document, ProjectedEvent projected) => document;
    }
}
