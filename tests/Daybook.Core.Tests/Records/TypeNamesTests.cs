using System.Text;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

public sealed class TypeNamesTests
{
    [Theory]
    [InlineData("moved")]
    [InlineData("überwiesen")]
    public void More_names_than_are_kept_are_not_taken_for_each_other(string prefix)
    {
        string[] names = [.. Enumerable.Range(0, 10_000).Select(i => $"{prefix}.v{i / 2}")];
        Assert.Equal(names, names.Select(name => TypeNames.Of(Encoding.UTF8.GetBytes(name))));
    }
}
