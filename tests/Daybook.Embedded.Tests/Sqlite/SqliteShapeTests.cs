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
    public async Task Optional_member_is_added_and_rolled_back()
    {
        await using var books = await FilledAsync();
        await using var next = books.Open();
        await next.Writer(new Changed<Grown>()).StartAsync(default, new Epoch(2));
        Assert.Equal(new Grown(5), await next.ReadModel(new Changed<Grown>()).GetAsync("a"));
        Assert.Equal(new JournalOffset(1), await books.Writer.StartAsync(default, new Epoch(3)));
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

    private static async Task<SqliteBooks> FilledAsync()
    {
        var books = new SqliteBooks();
        await books.Writer.StartAsync(default, new Epoch(1));
        await books.Writer.ApplyAsync(SqliteBooks.Batch(0, new Added(5, "a")));
        return books;
    }

    internal sealed record Renamed(decimal Total);

    internal sealed record Grown(decimal Sum, string? Note = null);

    [Projection("tally")]
    private sealed class Changed<T> : IDocumentProjection<T>
        where T : class
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public T? Apply(string key, T? document, ProjectedEvent projected) => document;
    }
}
