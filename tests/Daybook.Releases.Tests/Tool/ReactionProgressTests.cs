using Daybook.Releases.Accounts;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Tool;

/// <summary>The tool carries the progress of reactions into the books that it makes. Before 0.2.0 it was in SQLite alone.</summary>
public sealed class ReactionProgressTests
{
    public static TheoryData<string, string> Books => Fixture.Of("accounts", "killed", "repartitioned");

    public static TheoryData<string, string> Accounts => Fixture.Of("accounts");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Parked_reaction_continues_in_a_restored_book(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var warns = (release, name) is ("0.1.0", "repartitioned"); // it has no read models yet, and no progress records
        Assert.Equal(warns, (await BackUpAndRestoreAsync(fixture)).Contains("Warning", StringComparison.Ordinal));
        await SampleAssert.ReactionContinuesAsync((AccountsSample)fixture.Sample);
    }

    [Theory]
    [MemberData(nameof(Accounts))]
    public async Task Parked_reaction_continues_in_a_repartitioned_book(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var sample = (AccountsSample)fixture.Sample;
        await InProcessTool.RunAsync(
            ["repartition", "--book", sample.BookFolder, "--to", fixture["larger"], "--partitions", "5", "--allow-repeats"]);
        Directory.Delete(sample.BookFolder, recursive: true);
        await InProcessTool.RunAsync(
            ["repartition", "--book", fixture["larger"], "--to", sample.BookFolder, "--partitions", "4", "--allow-repeats"]);

        var wanted = sample.Mails.Sent.Count + 2;
        sample.Mails.IsFixed = true;
        await using var book = await sample.OpenAsync();
        await book.SettleAsync();
        Assert.Equal(wanted, sample.Mails.Sent.Distinct().Count());
        Assert.Equal(1000 + wanted, (await book.ReadAsync<Account>(Mails.FeeAccount)).State!.Balance);
    }

    [Theory]
    [InlineData(null, "there is no 'read-models.db'")]
    [InlineData("This is not a database, although it is long enough to have the header of one. It is only some text in a file.",
        "they cannot be read")]
    public async Task Backup_says_when_the_progress_is_missing(string? content, string why)
    {
        using var fixture = new Fixture("0.1.0", "accounts");
        var file = Path.Combine(fixture.Sample.BookFolder, "read-models.db");
        File.Delete(file);
        if (content is not null)
            await File.WriteAllTextAsync(file, content);
        Assert.Contains(why, await BackUpAndRestoreAsync(fixture), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retired_reaction_is_not_brought_back_by_its_checkpoints()
    {
        using var fixture = new Fixture("0.1.0", "accounts");
        string[] retire = ["reactions", "retire", "mails", "--book", fixture.Sample.BookFolder];
        await using (var book = await fixture.Sample.OpenAsync())
            await book.SettleAsync();
        await InProcessTool.RunAsync(retire);
        await BackUpAndRestoreAsync(fixture);
        Assert.Contains("no progress of 'reaction:mails'", await InProcessTool.RunAsync(retire, highest: 2), StringComparison.Ordinal);
    }

    /// <returns>What the backup printed.</returns>
    private static async Task<string> BackUpAndRestoreAsync(Fixture fixture)
    {
        var output = await InProcessTool.RunAsync(["backup", "--book", fixture.Sample.BookFolder, "--to", fixture["copies"]]);
        Directory.Delete(fixture.Sample.BookFolder, recursive: true);
        await InProcessTool.RunAsync(
            ["restore", "--from", fixture["copies"], "--book", fixture.Sample.BookFolder, "--side-effects-off", "false"]);
        return output;
    }
}
