using Daybook.Core.Model;

namespace Daybook.Core.Tests.Modeling;

public sealed class TypeTableTests
{
    private static readonly Type[] s_types = typeof(object).Assembly.GetExportedTypes();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(511)]
    public void Finds_each_of_its_types_and_no_other(int count)
    {
        var table = new TypeTable<string>(s_types[..count].ToDictionary(type => type, type => type.FullName!));

        Assert.All(s_types[..count], type => Assert.Equal(type.FullName, table[type]));
        Assert.All(s_types[count..], type => Assert.Null(table.Find(type)));
        Assert.Throws<KeyNotFoundException>(() => table[s_types[count]]);
    }

    [Fact]
    public void Lists_its_entries_in_the_order_given()
    {
        var table = new TypeTable<string>(s_types.ToDictionary(type => type, type => type.FullName!));

        Assert.Equal(s_types, table.Keys);
        Assert.Equal(s_types.Select(type => type.FullName), table.Values);
    }
}
