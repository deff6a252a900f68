using Daybook.Embedded.Sqlite;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Documents;

/// <summary>Events that change more documents than a sink may hold at a time.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class WideEventTests(SharedPostgres postgres)
{
    private const int Count = 1500;

    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true)]
    public async Task Documents_are_folded_in_parts_and_committed_together(bool inSqlite)
    {
        using var folder = new TemporaryFolder();
        await using var sinks = new Sinks();
        await using var file = new SqliteProjections(new SqliteProjectionOptions { Path = folder["read.db"] });
        IProjectionSink sink = inSqlite ? file : sinks.Open(await postgres.DatabaseAsync());
        var code = new Pages();
        var (writer, model) = (sink.Writer(code), sink.ReadModel(code));
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(Batches.Of(0, new Edit(0, "a"), new Edit(Count - 1, "b"), new Edit(0, "c")));

        var poison = await Assert.ThrowsAsync<PoisonEventException>(
            () => writer.ApplyAsync(Batches.Of(3, new Edit(0, "x"), new Edit(Count - 1, "throw"))).AsTask());
        Assert.Equal(new JournalOffset(4), poison.Recorded.Position.Offset);
        Assert.Equal(new Page("abc"), await model.GetAsync($"{Count - 1}"));

        await writer.ApplyAsync(Batches.Of(3, new Edit(0, "count"), new Edit(500, null)));
        Assert.Equal(Enumerable.Repeat("account", 500), await model.QueryAsync().Select(each => each.Value.Text).ToListAsync());
        Assert.InRange(code.Unfinished, 1, 512);
    }

    private sealed record Edit(int From, string? Suffix);

    private sealed record Page(string Text);

    [Projection("pages")]
    private sealed class Pages : IDocumentProjection<Page>
    {
        private int _begun;

        /// <summary>How many documents had got the last batch's first event, but not its second.</summary>
        public int Unfinished { get; private set; }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
            Enumerable.Range(0, Count).Skip(((Edit)projected.Body).From).Select(i => $"{i:D4}");

        public Page? Apply(string key, Page? document, ProjectedEvent projected)
        {
            var suffix = ((Edit)projected.Body).Suffix;
            _begun += suffix == "count" ? 1 : suffix is null ? -1 : 0;
            Unfinished = Math.Max(Unfinished, _begun);
            return suffix switch
            {
                null => null,
                "throw" => throw new InvalidOperationException("Poison."),
                _ => new Page(document?.Text + suffix),
            };
        }
    }
}
