using System.Reflection;
using System.Reflection.Emit;

namespace Daybook.Core.Tests.Modeling;

/// <summary>Types of two assemblies have the same full name.</summary>
public sealed class TwinTypeTests
{
    [Fact]
    public void Name_of_two_commands_finds_neither()
    {
        Type[] keys = [KeyIn("One"), KeyIn("Other")];
        var model = keys.Aggregate(new DaybookBuilder(), (builder, key) => builder.AddHandlers(typeof(BookHandler<>).MakeGenericType(key)))
            .BuildModel();

        var error = Assert.Throws<DaybookException>(() => model.Names.Find(typeof(Reserve<>).MakeGenericType(keys[1]).ToString()));

        Assert.Contains("several assemblies", error.Message, StringComparison.Ordinal);
    }

    private static TypeInfo KeyIn(string assembly) => AssemblyBuilder.DefineDynamicAssembly(new(assembly), AssemblyBuilderAccess.Run)
        .DefineDynamicModule(assembly).DefineEnum("Twin.Key", TypeAttributes.Public, typeof(int)).CreateTypeInfo();
}
