using Daybook.Embedded.Sqlite;
using Daybook.Projections;

namespace Daybook.Embedded.Tests.Sqlite;

public sealed class SqliteLookupTests
{
    [Fact]
    public async Task Lookup_of_a_key_that_no_document_can_have_finds_nothing()
    {
        await using var books = new SqliteBooks();
        var sink = books.Sink;

        var documents = await PlanAsync(sink, "card", new string('x', ProjectionId.MaxKeyLength + 1), "a\0", "\ud800", "", "card");
        await WriteAsync(sink, documents);

        Assert.Equal(new Card("-----+"), await sink.ReadModel(new Cards()).GetAsync("card"));
    }

    /// <summary>If a shared transaction fails, each of its writes runs again alone.</summary>
    [Fact]
    public async Task Write_that_fails_again_reports_its_cause()
    {
        await using var books = new SqliteBooks();
        var sink = books.Sink;
        await WriteAsync(sink, await PlanAsync(sink, "card"));
        var documents = await PlanAsync(sink, "card", 42);

        var first = await Assert.ThrowsAsync<PoisonEventException>(() => WriteAsync(sink, documents));
        var second = await Assert.ThrowsAsync<PoisonEventException>(() => WriteAsync(sink, documents));

        Assert.IsType<InvalidCastException>(first.InnerException);
        Assert.Equal(first.Message, second.Message);
    }

    private static async Task<SqliteDocuments<Card>> PlanAsync(SqliteProjections sink, params object[] events)
    {
        var writer = (SqliteProjectionWriter<Card>)sink.Writer(new Cards());
        await writer.StartAsync(default, new Epoch(1));
        writer.Documents.Plan(SqliteBooks.Batch(0, events));
        return writer.Documents;
    }

    private static async Task WriteAsync(SqliteProjections sink, SqliteDocuments<Card> documents) =>
        await sink.Database.Writes.RunWithOthersAsync(scope => documents.Write(scope.Session), Task.CompletedTask, default);

    private sealed record Card(string Found);

    /// <summary>Looks up each event as a key, and notes whether it has found a document.</summary>
    [Projection("cards")]
    private sealed class Cards : ILookupProjection<Card>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected, IDocuments<Card> documents) => ["card"];

        public Card? Apply(string key, Card? document, ProjectedEvent projected, IDocuments<Card> documents) =>
            new(document?.Found + (documents.Find((string)projected.Body) is null ? "-" : "+"));
    }
}
