using Orleans.GrainDirectory;

namespace Daybook.Orleans.Partitions;

/// <inheritdoc cref="PartitionGrain"/>
[Alias("daybook.partition")]
internal interface IPartitionGrain : IGrainWithIntegerKey;

/// <summary>Is never activated. Silos of 0.6.0 find their peers by a mark on its type.</summary>
[GrainDirectory(Directory)]
internal sealed class PartitionGrain : Grain, IPartitionGrain
{
    /// <summary>The grain directory of partitions.</summary>
    public const string Directory = "daybook.partitions";
}
