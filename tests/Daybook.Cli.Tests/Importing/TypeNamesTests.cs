using System.Text;
using Daybook.Cli.Importing;

namespace Daybook.Cli.Tests.Importing;

public sealed class TypeNamesTests
{
    private static readonly Dictionary<string, string?> s_listed = new()
    {
        ["Bank, Shop"] = "bank", ["Tags, Shop"] = "(omit)", ["Lines, Shop"] = "lines", ["Data[], Vendor"] = "Data[], Vendor",
    };

    [Theory]
    [InlineData("{'$type': 'X[], Shop', '$values': [{'$type': 'Y[], Shop', '$values': []}, 1.10]}", "[[], 1.10]")]
    [InlineData("{'$type': 'System.Byte[], System.Private.CoreLib', '$value': 'AQ=='}", "'AQ=='")]
    [InlineData("{'$type': 'System.Collections.Generic.Dictionary`2[[K, Shop],[V, Shop]], mscorlib'}", "{}")]
    [InlineData("{'$type': 'System.Collections.Generic.List`1[[X, Shop]], mscorlib', '$values': [1]}", "[1]")]
    [InlineData("{'$type': 'Tags, Shop', 'longer': 1}", "{'longer': 1}")]
    [InlineData("{'a': {'b': []}, '$type': 'Tags, Shop', 'longer': 1}", "{'a': {'b': []}, 'longer': 1}")]
    [InlineData("{'a': {'$type': 'X[], Shop', '$values': [1]}, '$type': 'Tags, Shop'}", "{'a': [1]}")]
    [InlineData("{'Iban': 'é', '$type': 'Bank, Shop'}", "{'Iban': 'é', '$type': 'bank'}")]
    [InlineData("{'$type': 'Lines, Shop', '$values': [1]}", "{'$type': 'lines', '$values': [1]}")]
    public void Collections_lose_their_names_and_classes_get_their_discriminators(string stored, string copied) =>
        Assert.Equal(BodyWith(copied), Rewritten(BodyWith(stored)));

    [Theory]
    [InlineData("{'$type': 'bank', '$values': [1]}")]
    [InlineData("{'$type': 'Data[], Vendor', '$values': [1]}")]
    [InlineData("{'$type': 'System.Collections.Generic.Stack`1[[X[], Shop]], System.Collections', '$values': [[1]]}")]
    [InlineData("{'$type': 'System.Collections.Generic.SortedList`2[[K, Shop],[V, Shop]], System.Collections', 'longer': 1}")]
    [InlineData("{'$type': 3}")]
    [InlineData("{'$type': {'$type': null}}")]
    [InlineData("{'$type': 'X[], Shop', '$values': [1], 'and more': 2}")]
    [InlineData("['$type', 'Tags, Shop']")]
    public void Other_values_stay(string stored) => Assert.Equal(BodyWith(stored), Rewritten(BodyWith(stored)));

    private static string BodyWith(string member) => $"{{'m': {member}, '$type': 'Tags, Shop'}}".Replace('\'', '"');

    private static string Rewritten(string body) =>
        Encoding.UTF8.GetString(new TypeNames(s_listed, keepsAll: false, unwraps: true).Rewrite(Encoding.UTF8.GetBytes(body)));
}
