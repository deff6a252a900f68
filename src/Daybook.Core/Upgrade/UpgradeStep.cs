using Daybook.Core.Log;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Upgrade;

/// <summary>
/// One conversion of what an earlier release stored, which each partition's owner runs. A step takes effect with a compare-and-set, and
/// the stored data shows whether it is pending. After a crash the next owner therefore continues it.
/// </summary>
internal abstract class UpgradeStep
{
    /// <summary>Its name in the log and in <see cref="UpgradeStatus"/>.</summary>
    public abstract string Name { get; }

    /// <summary>Whether a partition has not finished the step. Reads only coordination records.</summary>
    public abstract bool IsPending(PartitionFacts partition);

    /// <summary>Does the work of the step, and logs its start and end.</summary>
    protected async ValueTask LogAsync(PartitionId partition, UpgradeContext context, Func<ValueTask> work)
    {
        var began = context.Time.GetTimestamp();
        context.Logger.StepStarted(partition, Name);
        await work().ConfigureAwait(false);
        var duration = context.Time.GetElapsedTime(began);
        context.Logger.StepFinished(partition, Name, duration);
    }
}

/// <summary>What a running book gives its steps.</summary>
internal sealed record UpgradeContext(TimeProvider Time, ILogger Logger);

/// <summary>What the coordinator has stored about a partition.</summary>
/// <param name="Journal">Its journal.</param>
/// <param name="BookLevel">The level of the book.</param>
/// <param name="HasTentativeProgress">Whether only the read models may know how far some reaction is.</param>
internal sealed record PartitionFacts(StoredJournal Journal, Version BookLevel, bool HasTentativeProgress);
