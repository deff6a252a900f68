using Daybook.Coordination;
using Daybook.Orleans.Partitions;
using Orleans.Metadata;

namespace Daybook.Orleans.Routing;

/// <summary>Marks this silo as one of the <see cref="BookSilos"/>.</summary>
/// <remarks>Silos of 0.6.0 have the mark only on <see cref="PartitionGrain"/>. The next release can read it from <see cref="LaneGrain"/>.
/// </remarks>
internal sealed class BookSiloMark : IGrainPropertiesProvider
{
    public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
    {
        if (grainClass == typeof(PartitionGrain) || grainClass == typeof(LaneGrain))
            properties[BookSilos.Mark] = BookLevels.Newest.ToString();
    }
}
