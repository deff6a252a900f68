using System.Reflection;
using System.Reflection.Emit;
using Daybook.Projections;

namespace Daybook.Core.Tests.Refolds;

public sealed record NameCount<TMarker>(int Names);

/// <summary>Counts the buyers that still have a name. Its document comes from all their streams.</summary>
public abstract class NameCounter<TMarker> : IDocumentProjection<NameCount<TMarker>>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Joined { Name: not null } ? ["all"] : [];

    public NameCount<TMarker>? Apply(string key, NameCount<TMarker>? document, ProjectedEvent projected) => new((document?.Names ?? 0) + 1);
}

/// <summary>Generates up to twenty such projections.</summary>
internal static class NameCounts
{
    private static readonly Lazy<(Type Projection, Type Document)[]> s_all = new(Generate);

    public static DaybookBuilder Add(DaybookBuilder builder, int count)
    {
        var add = typeof(DaybookBuilder).GetMethods()
            .Single(each => each.Name == nameof(builder.AddProjection) && each.GetParameters() is []);
        foreach (var (projection, document) in s_all.Value[..count])
            add.MakeGenericMethod(projection, document).Invoke(builder, []);
        return builder;
    }

    private static (Type, Type)[] Generate()
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("NameCounts"), AssemblyBuilderAccess.Run)
            .DefineDynamicModule("NameCounts");
        return [.. Enumerable.Range(0, 20).Select(number =>
        {
            var marker = module.DefineType($"Marker{number}", TypeAttributes.Public).CreateType();
            var type = module.DefineType($"Counter{number}", TypeAttributes.Public, typeof(NameCounter<>).MakeGenericType(marker));
            type.SetCustomAttribute(new CustomAttributeBuilder(typeof(ProjectionAttribute).GetConstructors()[0], [$"names{number}"]));
            return ((Type)type.CreateType(), typeof(NameCount<>).MakeGenericType(marker));
        })];
    }
}
