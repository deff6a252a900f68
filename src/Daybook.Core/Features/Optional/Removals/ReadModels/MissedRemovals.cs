using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Keeps readers from the builds that have not followed a complete removal, going by the numbers in the book and their sinks.
/// </summary>
internal sealed class MissedRemovals(RemovalHost host)
{
    /// <summary>Marks the builds that have missed one of some removals, and releases those that have followed since.</summary>
    /// <param name="builds">Current builds.</param>
    /// <param name="numbers">The removals, as read before this call.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>Whether it must be repeated, because a build is marked or an unfinished removal hides the answer.</returns>
    public async ValueTask<bool> InspectAsync(IEnumerable<HostedBuild> builds, RemovalNumbers numbers, CancellationToken cancellationToken)
    {
        bool? hasOrders = null;
        var repeats = false;
        foreach (var build in builds)
        {
            var marked = build.Context.Missed.GetValueOrDefault(build.Name);
            var needed = marked?.Number
                ?? new RemovalImpact(EventAudience.In(build.Context, build.Name), host.Services.Models.Now).LastIn(numbers);
            if (needed == 0)
                continue;
            if (marked is null && (hasOrders ??= await HasOrdersAsync(cancellationToken).ConfigureAwait(false)))
                repeats = true;
            else if (await HasFollowedAsync(build, needed, cancellationToken).ConfigureAwait(false))
                repeats |= build.Context.Missed.TryRemove(build.Name, out _); // it may have missed a later one too
            else
            {
                build.Context.Missed.TryAdd(build.Name, new MissedRemoval(needed, null));
                repeats = true;
            }
        }
        return repeats;
    }

    private static async ValueTask<bool> HasFollowedAsync(HostedBuild build, long needed, CancellationToken cancellationToken) =>
        build.Writer is IRefoldWriter writer
        && await writer.ReadProgressAsync(cancellationToken).ConfigureAwait(false) is var progress
        && (progress.LastRemoval >= needed || progress.IsEmpty);

    private async ValueTask<bool> HasOrdersAsync(CancellationToken cancellationToken) =>
        await new RemovalStore(host.Storage.Value!.Coordinator, host.Partitions.Map).ListAsync(cancellationToken).ConfigureAwait(false)
            is [_, ..];
}
