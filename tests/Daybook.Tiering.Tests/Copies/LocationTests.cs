using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Tiering.Tests.Copies;

/// <summary>The record of where a book last ran its side effects.</summary>
public sealed class LocationTests
{
    [Fact]
    public void Record_has_its_golden_bytes()
    {
        var record = LocationRecord.Of(new("00000007-0000-0000-0000-000000000000"), new StoragePlace(["12 1700"], "", "", ""));

        Assert.Equal("""{"format":1,"book":"00000007-0000-0000-0000-000000000000","marks":["84c6b40dd8d6fd0025c19302ac6f49b0"]}""",
            Encoding.UTF8.GetString(record.ToBytes()));
    }
}
