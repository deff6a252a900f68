using Daybook.Orleans.Partitions;
using Orleans.Metadata;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Daybook.Orleans.Grains;

/// <summary>Places the grain of an aggregate on the silo that should own the aggregate's partition.</summary>
[GenerateSerializer]
internal sealed class AggregatePlacement : PlacementStrategy
{
    private const string Property = "daybook.category";

    /// <summary>The first part of the names of the aggregates' streams.</summary>
    [Id(0)]
    public string Category { get; private set; } = "";

    public override void Initialize(GrainProperties properties) => Category = properties.Properties[Property];

    public override void PopulateGrainProperties(IServiceProvider services, Type grainClass, GrainType grainType,
        Dictionary<string, string> properties)
    {
        base.PopulateGrainProperties(services, grainClass, grainType, properties);
        properties[Property] = AggregateInfo.CategoryOf(StateOf(grainClass));
    }

    private static Type StateOf(Type grainClass)
    {
        var type = grainClass;
        while (!type.IsGenericType || type.GetGenericTypeDefinition() != typeof(LedgerGrain<>))
            type = type.BaseType!;
        return type.GenericTypeArguments[0];
    }
}

/// <inheritdoc cref="AggregatePlacement"/>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class AggregatePlacementAttribute() : PlacementAttribute(new AggregatePlacement());

/// <summary>Answers Orleans when it activates the grain of an aggregate.</summary>
internal sealed class AggregateDirector(SiloPartitions partitions) : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var partition = partitions.Of(StreamId.For(((AggregatePlacement)strategy).Category, target.GrainIdentity.Key.ToString()!));
        return Task.FromResult(partitions.Choose(partition, context.GetCompatibleSilos(target)));
    }
}
