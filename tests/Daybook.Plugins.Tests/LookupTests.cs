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
}
