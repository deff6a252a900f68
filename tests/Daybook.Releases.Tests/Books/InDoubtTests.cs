using System.Text.Json;
using Daybook.Releases.Accounts;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

public sealed class InDoubtTests
{
    public static TheoryData<string, string> Books => Fixture.Of("in-doubt");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task T2_transactions_that_a_release_left_in_doubt_settle_as_their_coordinators_decided(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var decisions = await DecisionsAsync(fixture.Sample);
        Assert.Equal([true, false], decisions);
        var file = Path.Combine(fixture.Sample.Folder, "events.jsonl");
        string[] export = ["export", "--copies", "--book", fixture.Sample.BookFolder, "--to", file];
        await InProcessTool.RunAsync(export, highest: 2);
        Assert.False(File.Exists(file), "The export has only part of a committed transaction.");
        var warned = await InProcessTool.RunAsync(["export", "--book", fixture.Sample.BookFolder, "--to", file]);
        Assert.Contains("so an export lacks events", warned, StringComparison.Ordinal);
        await using (var book = await fixture.Sample.OpenAsync())
        {
            var balances = new List<decimal>();
            foreach (var key in InDoubtSample.Keys)
                balances.Add((await book.ReadAsync<Account>(key)).State!.Balance);
            Assert.Equal([95, 105, 100, 100], balances);
        }
        Assert.Empty(await DecisionsAsync(fixture.Sample));
        await InProcessTool.RunAsync(export, highest: 0);
    }

    /// <summary>For each transaction in doubt, whether its coordinator has committed it.</summary>
    private static async Task<bool[]> DecisionsAsync(Sample sample)
    {
        var listed = await InProcessTool.RunAsync(["transactions", "list", "--book", sample.BookFolder, "--json"], highest: 1);
        return [.. JsonElement.Parse(listed).EnumerateArray().Select(each => each.GetProperty("isCommitted").GetBoolean())];
    }
}
