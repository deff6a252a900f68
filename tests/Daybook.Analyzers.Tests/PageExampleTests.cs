using System.Text.RegularExpressions;
using Daybook.Servers;

namespace Daybook.Analyzers.Tests;

/// <summary>In the page on the analyzers, each wrong example breaks the rule of its section, and each right one breaks no rule.</summary>
[Soak]
public sealed partial class PageExampleTests
{
    private const string Usings = "using System; using System.Collections.Generic; using System.IO; using System.Threading;\n"
        + "using System.Threading.Tasks;\n";

    /// <summary>The lock file of a project that has stored the first event of the page, and has added its second version.</summary>
    private const string Locked = """
        library.lent.v1 { loan: Guid, reader: string, until: DateTimeOffset }
        library.lent.v2 { branch: string, loan: Guid, reader: string, until: DateTimeOffset }

        """;

    /// <summary>What a handler decides, for the examples that matter only when a handler uses them.</summary>
    private static readonly Dictionary<string, string> s_decisions = new()
    {
        ["IsOver =>"] = """new Loan(context.Time).IsOver ? Decision.Reject("over") : Decision.Nothing""",
        ["IsOverAt("] = """new Loan(context.Time).IsOverAt(context.Time) ? Decision.Reject("over") : Decision.Nothing""",
        ["record Returned("] = "Decision.Emit(new Returned(c.Reader))",
        ["record BroughtBack("] = "Decision.Emit(new BroughtBack(c.Reader))",
    };

    private static readonly string s_page = Checkout.Read("docs", "analyzers.md");
    private static readonly Match[] s_blocks = Block().Matches(s_page).ToArray();

    /// <summary>The number of a block, from 0, and a line in it that is marked as wrong or right.</summary>
    public static TheoryData<int, string> Examples
    {
        get
        {
            var examples = new TheoryData<int, string>();
            foreach (var (number, block) in s_blocks.Index())
            {
                foreach (Match line in Marked().Matches(block.Value))
                    examples.Add(number, line.Value);
            }
            return examples;
        }
    }

    [Theory, MemberData(nameof(Examples))]
    public async Task Example_is_reported_only_if_it_is_marked_as_wrong(int block, string line)
    {
        var rule = Heading().Matches(s_page[..s_blocks[block].Index])[^1].Groups[1].Value;
        var handlers = s_decisions.Where(use => line.Contains(use.Key, StringComparison.Ordinal)).Select(use =>
            $"public static class Use {{ public static Decision Handle(Lend c, Book? book, CommandContext context) => {use.Value}; }}");
        var text = Usings + s_blocks[0].Groups[1].Value + s_blocks[block].Groups[1].Value + string.Concat(handlers);

        var findings = await Code.Of(text, rule == "DAYBOOK008" ? Locked : null).FindingsAsync();

        if (Marked().Match(line).Groups[1].Value is "wrong" or "slow")
            Assert.StartsWith($"{rule}:", Assert.Single(findings), StringComparison.Ordinal);
        else
            Assert.Empty(findings);
    }

    [Fact]
    public void Every_block_after_the_shared_state_is_marked() =>
        Assert.All(s_blocks.Skip(1), block => Assert.Matches(Marked(), block.Value));

    [GeneratedRegex(@"^```csharp\r?\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^.*// (wrong|right|slow|fast)\b", RegexOptions.Multiline)]
    private static partial Regex Marked();

    [GeneratedRegex(@"^## (DAYBOOK\d+)", RegexOptions.Multiline)]
    private static partial Regex Heading();
}
