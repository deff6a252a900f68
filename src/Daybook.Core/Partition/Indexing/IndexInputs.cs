using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>A command to look up in the index. It is reported back as <see cref="CommandLoaded"/>.</summary>
/// <param name="request">The request that waits for it.</param>
/// <param name="id">The id.</param>
/// <param name="causedAt">See <see cref="CommandOptions.CausedAt"/>.</param>
/// <param name="checkedAt">The number of the next command of the window. The result holds for all commands before it.</param>
internal sealed class CommandLoad(Request request, CommandId id, long causedAt, long checkedAt)
{
    public Request Request => request;

    public CommandId Id => id;

    public long CausedAt => causedAt;

    public long CheckedAt => checkedAt;

    /// <summary>The stream that the request holds while it waits.</summary>
    public StreamHead? Held { get; set; }

    /// <summary>Whether the request waits outside the queue of a stream.</summary>
    public bool IsParked { get; set; }

    /// <summary>Set if the other partitions must be searched too.</summary>
    public IdClearance? Clearance { get; set; }

    public CommandLoaded? Result { get; set; }
}

/// <summary>The index was searched for a command, or could not be.</summary>
internal sealed class CommandLoaded(CommandLoad load, FoundCommand? found, DaybookException? error) : PartitionInput
{
    public CommandLoad Load => load;

    public FoundCommand? Found => found;

    /// <summary>Whether it was found in another partition.</summary>
    public bool IsElsewhere { get; init; }

    public DaybookException? Error => error;
}

/// <summary>The index has other runs or filters.</summary>
/// <param name="runs">The runs.</param>
/// <param name="indexed">They cover the commands of the window before this number.</param>
internal sealed class IndexChanged(CommandRuns runs, long indexed) : PartitionInput
{
    public CommandRuns Runs => runs;

    public long Indexed => indexed;
}

/// <summary>Asks which commands should be indexed now; null for none. Answered once they are durable.</summary>
internal sealed class UnindexedRequest : Request<Unindexed?>;

/// <summary>Commands that should be indexed.</summary>
/// <param name="Oldest">The record of the oldest command in the window.</param>
/// <param name="Last">The record of the last one to index.</param>
/// <param name="Before">The number of the command after it.</param>
internal sealed record Unindexed(Location Oldest, Location Last, long Before);
