using System.Xml.Linq;

namespace Daybook.Analyzers.Tests;

public sealed class WaitTests
{
    [Theory]
    [InlineData("var a = (Outcome.Accepted)await book.SendAsync(pay, id);")]
    [InlineData("var o = await book.SendAsync(pay, id).ConfigureAwait(false); if (o is Outcome.Accepted a)")]
    [InlineData("if (await book.SendAsync(new Split([]), id) is not Outcome.Accepted { } a) return;")]
    public async Task Position_of_a_transaction_is_found(string send) =>
        Assert.Equal(["DAYBOOK015: a.Position"], await FindingsAsync(send, "rows", "a.Position"));

    [Theory]
    [InlineData("var a = (Outcome.Accepted)await book.SendAsync(open, id);", "rows", "a.Position")]
    [InlineData("var a = (Outcome.Accepted)await book.SendAsync(pay, id);", "whole", "a.Position")]
    [InlineData("var a = (Outcome.Accepted)await book.SendAsync(pay, id); a = given;", "rows", "a.Position")]
    [InlineData("var a = await book.SendAsync(pay, id);", "rows", "a")]
    [InlineData("foreach (var p in await book.PositionsOfAsync((Outcome.Accepted)await book.SendAsync(pay, id)))", "rows", "p")]
    [InlineData("", "rows", "given.Position")]
    [InlineData("", "rows", "null!")]
    public async Task Wait_that_may_be_right_is_not_reported(string send, string projection, string awaited) =>
        Assert.Empty(await FindingsAsync(send, projection, awaited));

    [Fact]
    public void Package_exempts_the_rule_from_warnings_as_errors()
    {
        var path = Path.Combine(Servers.Checkout.Root!, "src/Daybook.Abstractions/buildTransitive/Daybook.Abstractions.targets");
        var exempt = XDocument.Parse(File.ReadAllText(path)).Descendants("WarningsNotAsErrors").Single().Value.Split(';');
        Assert.Contains("DAYBOOK015", exempt);
        Assert.Contains("DAYBOOK016", exempt);
        Assert.Contains("$(WarningsNotAsErrors)", exempt);
    }

    private static Task<string[]> FindingsAsync(string send, string projection, string awaited) => Code.Of($$"""
        using System.Threading.Tasks;
        using Daybook.Projections;
        {{Code.Accounts}}
        public sealed record Pay(string From, string To);
        public sealed record Split(string[] Accounts);
        public abstract class Listing : IDocumentProjection<string>
        {
            public IEnumerable<string> KeysOf(ProjectedEvent e) => [];
            public string? Apply(string key, string? row, ProjectedEvent e) => row;
        }
        [Projection("rows", Order = ProjectionOrder.ByPartition)] public sealed class Rows : Listing;
        [Projection("whole")] public sealed class Whole : Listing;
        public static class Use
        {
            public static Decision Handle(Open c, Account? account, CommandContext context) => Decision.Nothing;
            public static Decision Handle(Pay c, Account from, Account to) => Decision.Nothing;
            public static Decision Handle(Split c, IReadOnlyDictionary<string, Account> accounts) => Decision.Nothing;
            public static async Task RunAsync(IDaybook book, IProjections all, Pay pay, Open open, CommandId id, Outcome.Accepted given)
            {
                {{send}} await all.WaitForAsync("{{projection}}", {{awaited}});
            }
        }
        """).FindingsAsync();
}
