using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Embedded.Coordination;

namespace Daybook.Tiering.Tests.Copies;

/// <summary>What counts as the same folder for a book with side effects.</summary>
public sealed class LocationTests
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

    [Fact]
    public void Record_has_its_golden_bytes()
    {
        var record = LocationRecord.Of(new("00000007-0000-0000-0000-000000000000"), new StoragePlace(["12 1700"], "", "", ""));

        Assert.Equal("""{"format":1,"book":"00000007-0000-0000-0000-000000000000","marks":["84c6b40dd8d6fd0025c19302ac6f49b0"]}""",
            Encoding.UTF8.GetString(record.ToBytes()));
    }
}
