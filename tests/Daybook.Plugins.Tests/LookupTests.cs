namespace Daybook.Plugins.Tests;

public sealed class LookupTests
{
    private const string Code = """
        namespace Plugin;

        public sealed class Entry : IPlugin
        {
            public void Register(IPluginBuilder book) => book.AddHandlersFrom<Entry>();
        }

        [EventType("stamped")] public sealed record Stamped;
        public sealed record Visit(string Card);

        public class Card
        {
            public int Stamps { get; private set; }
            public void Apply(Stamped e) => Stamps += 1;

            public static Decision<int> Handle(Visit c, Card? card, IAggregates<Card> cards) =>
                Decision.Emit(new Stamped()).On<Card>("all").Emit(new Stamped()).Return(card is null ? 0 : cards.Get("all").Stamps);
        }
        """;

    [Fact]
    public async Task Plugin_looks_up_mutable_states_and_its_next_version_folds_them_again()
    {
        using var folder = new PluginFolder();
        folder.Write("cards", "1.0", Code);
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root).OpenAsync();
        for (var visits = 0; visits < 10; visits++)
            Assert.Equal(visits, Assert.IsType<Outcome.Accepted>(await book.SendAsync("Visit")).Result);

        folder.Write("cards", "2.0", Loyalty.With("+= 1", "+= 2", Code));
        await book.GetPlugins().LoadAsync("cards");

        Assert.Equal(20, Assert.IsType<Outcome.Accepted>(await book.SendAsync("Visit")).Result);
    }

    [Fact]
    public async Task Plugin_returns_events_looks_up_documents_and_reads_numbered_pages()
    {
        using var folder = new PluginFolder();
        folder.Write("cards", "1.0", """
            using System.Collections.Generic; using System.Threading; using System.Threading.Tasks; using Daybook.Projections;
            [assembly: DaybookHandler]
            namespace Plugin;
            public sealed class Entry : IPlugin
            {
                public void Register(IPluginBuilder book) => book.AddHandlersFrom<Entry>().AddProjection<Rows, Row>().AddBehavior<Limit>();
                public static Stamped Handle(Visit c, Card? card) => new();
            }
            [EventType("stamped")] public sealed record Stamped;
            public sealed record Visit(string Card);
            public class Card { public void Apply(Stamped e) { } }
            public sealed record Row(int Value);
            [Projection("rows")] public sealed class Rows : ILookupProjection<Row>
            {
                public IEnumerable<string> KeysOf(ProjectedEvent e, IDocuments<Row> rows) => [rows.Find("a") is null ? "a" : "b"];
                public Row? Apply(string key, Row? row, ProjectedEvent e, IDocuments<Row> rows) => new(rows.Find("a")?.Value + 1 ?? 7);
            }
            [Authorizes(false)]
            public sealed class Limit(IReadModel<Row> rows) : ICommandBehavior
            {
                public async ValueTask<Outcome> HandleAsync(object c, CommandId id, CommandOptions o, NextBehavior n, CancellationToken t)
                    => await rows.Query().NumberedPageAsync(2, 1) is { Items: [var second] } page
                        ? new Outcome.Rejected(id, $"{second.Value.Value} of {page.TotalCount}", null) : await n(o);
            }
            """);
        await using var book = await new DaybookBuilder().UseMemory()
            .AddPlugins(folder.Root, options => options.SharedAssemblies.Add("Daybook.Core")).OpenAsync();
        await book.SendAsync("Visit");
        await book.Projections.WaitForAsync("rows", Assert.IsType<Outcome.Accepted>(await book.SendAsync("Visit")).Position);

        Assert.Equal("8 of 2", Assert.IsType<Outcome.Rejected>(await book.SendAsync("Visit")).Reason);
    }
}
