using Daybook.Cli.Nodes;
using Daybook.Cluster.Tests.Support;
using Daybook.Embedded;

namespace Daybook.Cluster.Tests.Deleting;

[Integration]
public sealed class FolderDeletionTests : DeletionTests, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_a_confirmed_deletion_changes_files_and_it_leaves_no_events_but_all_other_files()
    {
        var place = await NewAsync();
        var id = await place.FillAsync(Load);
        string[] others = [Path.Combine(place.Address, "notes.txt"), Path.Combine(place.Address, "subject-keys.db")];
        Array.ForEach(others, file => File.WriteAllText(file, "mine"));
        var before = Files().ToDictionary(file => file, File.GetLastWriteTimeUtc);
        Confirmation.Answer.Value = () => "no";

        await place.DryRunAsync();
        await Tools.ExpectAsync(2, "delete", "--book", place.Address, "--id", $"{id}");
        Assert.Equal(before, Files().ToDictionary(file => file, File.GetLastWriteTimeUtc));
        Assert.Contains(Files(), HasEvents);
        await place.DeleteAsync(0, id);

        Assert.DoesNotContain(Files(), HasEvents);
        Assert.All(others, file => Assert.Equal("mine", File.ReadAllText(file)));
    }

    private protected override Task<Location> NewAsync()
    {
        var folder = _folder[$"{Guid.NewGuid():N}"];
        return Task.FromResult(new Location(folder, book => book.UseEmbedded(folder)));
    }

    private static bool HasEvents(string file) => File.ReadAllBytes(file).AsSpan().IndexOf("purse-"u8) >= 0;

    private string[] Files() => Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories);
}
