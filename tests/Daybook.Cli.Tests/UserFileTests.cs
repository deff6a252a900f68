using System.Text;
using Daybook.Cli.Importing;
using Daybook.Files;
using Daybook.Servers;

namespace Daybook.Cli.Tests;

/// <summary>Files that users write, as editors and shells save them.</summary>
public sealed class UserFileTests : IDisposable
{
    private const string Map = "{\r\n\t\"events\": { \"paid\": \"gebühr.v1\", }, // renamed\r\n\t\"streams\": {}\r\n}\r\n";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public async Task Mapping_file_is_read_with_and_without_a_byte_order_mark(string encoding)
    {
        foreach (var text in new[] { Map, $"\uFEFF{Map}", $"\uFEFF\uFEFF{Map}\u001A" })
        {
            await File.WriteAllBytesAsync(_folder["map"], Encoding.GetEncoding(encoding).GetBytes(text));
            Assert.Equal("gebühr.v1", (await ImportMap.ReadAsync(_folder["map"])).Events["paid"]);
        }
    }

    [Fact]
    public void File_in_a_code_page_is_refused_instead_of_changing_its_names()
    {
        var refused = Assert.Throws<DaybookException>(() => TextFile.Decode(Encoding.Latin1.GetBytes("gebühr"), "map.json"));
        Assert.Equal("The file 'map.json' is not valid UTF-8 at byte 3. Save it as UTF-8.", refused.Message);
    }
}
