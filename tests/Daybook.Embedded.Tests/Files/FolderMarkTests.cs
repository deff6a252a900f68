using Daybook.Embedded.Coordination;

namespace Daybook.Embedded.Tests.Files;

/// <summary>What counts as the same folder for a book with side effects.</summary>
public sealed class FolderMarkTests
{
    [Theory]
    [InlineData("renamed", "/srv/coordination", "12 1700", "12 1700", true)]
    [InlineData("mounted again", "/data/coordination", "12 1700", "99 1700", true)]
    [InlineData("mounted again without times", "/data/coordination", "12 0", "99 0", true)]
    [InlineData("copied into another container", "/data/coordination", "12 1700", "12 1800", false)]
    [InlineData("copied with its time", "/srv/coordination", "12 1700", "99 1700", false)]
    public void Folder_is_the_same_unless_it_was_copied(string how, string path, string before, string after, bool isSame)
    {
        var marks = FolderIdentity.PlaceOf("/data/coordination", before).Marks;

        Assert.True(marks.Intersect(FolderIdentity.PlaceOf(path, after).Marks).Any() == isSame, how);
    }
}
