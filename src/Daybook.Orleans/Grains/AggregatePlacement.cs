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
internal sealed class AggregateDirector(SiloPartitions partitions, BookSilos book, IGrainFactory grains) : IPlacementDirector
{
    private volatile Placed? _last;

    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var partition = partitions.Of(StreamId.For(((AggregatePlacement)strategy).Category, target.GrainIdentity.Key.ToString()!));
        var owner = PlacesOn(book.Among(context.GetCompatibleSilos(OwnerOf(partition))))[partition.Value];
        var able = book.Among(context.GetCompatibleSilos(target));
        return Task.FromResult(able.Contains(owner) ? owner : able[partition.Value % able.Length]);
    }

    private PlacementTarget OwnerOf(PartitionId partition) =>
        new(grains.GetGrain<IPartitionGrain>(partition.Value).GetGrainId(), [], default, 0);

    /// <summary>The places are many to compute, and silos change rarely.</summary>
    private SiloAddress[] PlacesOn(SiloAddress[] silos)
    {
        var moved = partitions.Node.Moved;
        if (_last is not { } last || last.Moved != moved || !last.Silos.AsSpan().SequenceEqual(silos))
            _last = last = new Placed(silos, moved, PartitionPlaces.Of(partitions.Count, silos, moved));
        return last.Places;
    }

    private sealed record Placed(SiloAddress[] Silos, IReadOnlyDictionary<int, string> Moved, SiloAddress[] Places);
}
