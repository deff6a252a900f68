namespace Daybook.Repository.Tests;

/// <summary>Folders of a project depend on each other in one direction, so that a reader can begin at the bottom.</summary>
[Integration]
public sealed class FolderTests
{
    public static TheoryData<string> Projects => [.. Repository.Files("src", ".csproj").Select(path => Path.GetDirectoryName(path)!)];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_of_a_project_form_no_circle(string project)
    {
        var uses = FolderUses.Of(project);
        var circular = uses.Keys.Where(folder => FolderUses.Reaches(from => uses.GetValueOrDefault(from, []).Keys, folder, folder))
            .Order().ToArray();
        Assert.True(circular.Length == 0,
            $"{circular.Length} folders of {project} use each other in a circle: {string.Join(", ", circular)}. Move the type to the " +
            "folder that is lower down.\n  " +
            string.Join("\n  ", circular.SelectMany(
                from => uses[from].Where(use => circular.Contains(use.Key)).Select(use => $"{from} → {use.Key}: {use.Value}"))));
    }
}
