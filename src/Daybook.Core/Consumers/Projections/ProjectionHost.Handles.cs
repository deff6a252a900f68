using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Projections;

// The handles of a host's builds, and the calls that are about a whole build instead of one partition.
public sealed partial class ProjectionHost : IBuildOwners
{
    private readonly ConditionalWeakTable<IProjectionWriter, BuildHandle> _handles = [];

    /// <summary>Whether another process writes a build for the partitions of this one.</summary>
    internal bool HasRemoteLead => Array.Exists(_builds.All, build => HandleOf(build.Writer) is { Order.IsOrdered: true, Lead: null });

    /// <summary>The lead partition of each projection that has an ordered build; null until all are known. The atomic ones count as one.
    /// </summary>
    internal List<PartitionId>? Leads
    {
        get
        {
            List<PartitionId> leads = Atomic.Count > 0 ? [OrderedSource.First] : [];
            foreach (var orders in _builds.All.GroupBy(build => build.Writer.Projection, build => HandleOf(build.Writer).Order))
            {
                if (orders.Select(order => order?.Lead).FirstOrDefault(found => found is not null) is { } lead)
                    leads.Add(lead.Partition);
                else if (orders.Any(order => order is { IsByPartition: false }))
                    return null;
            }
            return leads;
        }
    }

    Epoch? IBuildOwners.FirstEpoch => OwnedFeed(OrderedSource.First)?.Epoch;

    ValueTask<bool> IBuildOwners.HasMovedLeadAsync(string projection, CancellationToken cancellationToken) =>
        _context.Leads?.HasMovedAsync(projection, cancellationToken) ?? default;

    /// <summary>The <see cref="BuildHandle.LeadPartition"/> of a projection's current build.</summary>
    internal PartitionId LeadOf(string projection) =>
        CurrentOf(projection) is { } writer ? HandleOf(writer).LeadPartition : OrderedSource.First;

    /// <summary>The <see cref="BuildHandle.Order"/> of a projection's current build.</summary>
    internal BuildOrder? OrderOf(string projection) => CurrentOf(projection) is { } writer ? HandleOf(writer).Order : null;

    /// <inheritdoc cref="BuildHandle.SentAsync"/>
    internal ValueTask CommandsSentAsync(string projection, CancellationToken cancellationToken) =>
        CurrentOf(projection) is { } writer ? HandleOf(writer).SentAsync(cancellationToken) : default;

    /// <summary>False if a projection is known not to run by command, in whichever process.</summary>
    internal bool MayRunByCommand(string projection) =>
        Atomic.Contains(projection) || OrderOf(projection) is { IsByPartition: false, Wanted: ProjectionOrder.ByCommand };

    /// <summary>Waits until readers see all events of a command, given only the position of its outcome.</summary>
    /// <returns>False unless the projection's builds run here by command, and the wait has succeeded.</returns>
    internal async ValueTask<bool> TryWaitForCommandAsync(string projection, Position outcome, long? sinceRound, CancellationToken token)
    {
        return LedByCommand(projection) is { } builds
            && await EndsByCommandAsync(BuildWaits.ShownAsync(builds, outcome, sinceRound, token), builds, token).ConfigureAwait(false);
    }

    /// <inheritdoc cref="SharedWaitRpc"/>
    internal async ValueTask<bool[]> WaitForAnyAsync(ProjectionId projection, IReadOnlyList<Position> outcomes, CancellationToken token)
    {
        var call = new BuildCall(projection, BuildCall.Current, RunnerCommand.Wait, default);
        if (!Array.Exists(_builds.All, each => call.Names(each.Writer, each.IsCurrent)) || LedByCommand(projection.Name) is not { } builds)
            return [];
        var wait = BuildWaits.AnyShownAsync(builds, outcomes, token);
        return await EndsByCommandAsync(wait, builds, token).ConfigureAwait(false) ? await wait.ConfigureAwait(false) : [];
    }

    /// <inheritdoc cref="OrderedBuildRpc"/>
    internal async ValueTask<ProjectionStatus?> CarryOutAsync(BuildCall call, CancellationToken cancellationToken)
    {
        if (Array.Find(_builds.All, each => call.Names(each.Writer, each.IsCurrent)) is not { } build)
            return null;
        var handle = HandleOf(build.Writer);
        if (!call.IsForCommand)
            return await handle.CarryOutAsync(call.Command, call.Position, cancellationToken).ConfigureAwait(false);
        return await TryWaitForCommandAsync(call.Projection.Name, call.Position, null, cancellationToken).ConfigureAwait(false)
            ? await handle.CarryOutAsync(RunnerCommand.Status, call.Position, cancellationToken).ConfigureAwait(false)
            : null;
    }

    /// <returns>Null unless the projection's builds run here by command.</returns>
    private AttachedBuild[]? LedByCommand(string projection)
    {
        var lead = LeadOf(projection);
        var builds = StandIns.Find(projection, lead)
            ?? Array.FindAll(_attached.GetValueOrDefault(lead)?.Builds ?? [], b => b.Projection.Name == projection);
        return Array.Exists(builds, static b => b.IsCurrent && b.Job.IsLeading) && HaveWholeCommands(builds) ? builds : null;
    }

    /// <summary>Whether a wait succeeds, and the builds still run by command then.</summary>
    private static async ValueTask<bool> EndsByCommandAsync(Task wait, AttachedBuild[] builds, CancellationToken token)
    {
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return wait.IsCompletedSuccessfully && HaveWholeCommands(builds);
    }

    private static bool HaveWholeCommands(AttachedBuild[] builds) =>
        Array.TrueForAll(builds, static b => !b.IsWhole || b.Runner?.Merged is { HasWholeCommands: true });

    private BuildHandle HandleOf(IProjectionWriter writer) => _handles.GetOrAdd(writer, NewHandle);

    private BuildHandle NewHandle(IProjectionWriter writer)
    {
        var name = writer.Projection.Name;
        var isReadModel = _context.Audiences.GetValueOrDefault(name) is { Order: not null, Mirror: null };
        return new(isReadModel && writer is IOrderedWriter ordered and IAtomicWriter { IsAtomic: false }
            ? new BuildOrder(ordered, _context, () => CurrentOf(name))
            : null);
    }
}
