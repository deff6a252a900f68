using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Asks for the dirty heads; null if none are wanted. Answered once all that they show is durable.</summary>
/// <param name="isOptional">Whether they are wanted only if a flush is due.</param>
internal sealed class FlushRequest(bool isOptional) : Request<HeadFlush?>
{
    public bool IsOptional => isOptional;
}

/// <summary>The index of heads has other runs.</summary>
/// <param name="runs">The runs.</param>
/// <param name="flushed">They have the changes up to this number; null after a merge.</param>
internal sealed class HeadsChanged(HeadRuns runs, long? flushed) : PartitionInput
{
    public HeadRuns Runs => runs;

    public long? Flushed => flushed;
}

/// <summary>A flush has failed, and the next may be long in coming.</summary>
internal sealed class FlushesPause : PartitionInput;

/// <summary>Asks for the places of a stream's records that no run has yet. Answered once they are durable.</summary>
internal sealed class PlacesRequest(string stream) : Request<List<(long Version, Location At)>>
{
    public string Stream => stream;
}

/// <summary>Asks for the heads of a page that the runs do not have as they are now. Answered once they are durable.</summary>
/// <param name="prefix">What their names begin with.</param>
/// <param name="from">Where the page begins.</param>
internal sealed class ListRequest(string prefix, ListCursor from) : Request<List<NamedHead>>
{
    public NameRange Range { get; init; } = new(prefix, from.After);

    protected override RequestClass Class => RequestClass.Application;
}

/// <summary>Where a listing of a partition's streams continues. The default value is its beginning, and stands for its end too.</summary>
/// <param name="After">The last name so far. It holds for any owner.</param>
internal readonly record struct ListCursor(string? After)
{
    /// <summary>A field of the request that no owner uses since level 0.3.0.</summary>
    public int Place { get; init; }
}
