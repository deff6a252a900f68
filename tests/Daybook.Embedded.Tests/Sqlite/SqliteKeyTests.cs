using Daybook.Projections;

namespace Daybook.Embedded.Tests.Sqlite;

/// <summary>SQLite's driver turns half a surrogate pair into U+FFFD, which is a valid key of another document.</summary>
public sealed class SqliteKeyTests
{
    private const string Half = "a\ud83d", Replaced = "a\ufffd";

    [Fact]
    public async Task Key_with_half_a_surrogate_pair_is_neither_stored_nor_found()
    {
        await using var books = new SqliteBooks();
        var (writer, model) = (books.Sink.Writer(new Keys()), books.Sink.ReadModel(new Keys()));
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(SqliteBooks.Batch(0, Replaced));
        await writer.CaughtUpAsync(default, new Epoch(1));

        var refused = await Assert.ThrowsAsync<PoisonEventException>(async () => await writer.ApplyAsync(SqliteBooks.Batch(1, Half)));
        Assert.Contains("half a surrogate pair", refused.Message, StringComparison.Ordinal);
        Assert.Equal(new Seen(1), await model.GetAsync(Replaced));
        Assert.Null(await model.GetAsync(Half));
        Assert.Equal(Replaced, Assert.Single(await model.GetManyAsync([Half, Replaced])).Key);
        var query = await Assert.ThrowsAsync<DaybookException>(async () => await model.QueryAsync(from: Half).ToListAsync());
        Assert.Equal(ErrorCode.InvalidArgument, query.Code);
    }

    private sealed record Seen(int Times);

    [Projection("keys", Version = 1)]
    private sealed class Keys : IDocumentProjection<Seen>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [(string)projected.Body];

        public Seen Apply(string key, Seen? document, ProjectedEvent projected) => new((document?.Times ?? 0) + 1);
    }
}
