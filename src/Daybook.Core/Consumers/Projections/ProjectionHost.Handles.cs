using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Projections;

// The handles of a host's builds, and the calls that are about a whole build instead of one partition.
public sealed partial class ProjectionHost
{
    private readonly ConditionalWeakTable<IProjectionWriter, BuildHandle> _handles = [];

    /// <summary>Whether another process writes a build for the partitions of this one.</summary>
    internal bool HasRemoteLead => Array.Exists(_builds.All, build => HandleOf(build.Writer) is { Order.IsOrdered: true, Lead: null });

    /// <summary>Whether a build has one runner for all partitions, in whichever process; null until the sinks have said so.</summary>
    internal bool? HasOrderedBuild =>
        Array.Exists(_builds.All, build => build.IsAtomic || HandleOf(build.Writer).Order is { IsOrdered: true }) ? true
        : Array.Exists(_builds.All, build => HandleOf(build.Writer).Order is { IsByPartition: false }) ? null
        : false;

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
        var builds = StandIns.Find(projection, OrderedSource.Lead)
            ?? Array.FindAll(_attached.GetValueOrDefault(OrderedSource.Lead)?.Builds ?? [], b => b.Projection.Name == projection);
        if (!Array.Exists(builds, static b => b.IsCurrent && b.Job.IsLeading) || !HaveWholeCommands(builds))
            return false;
        var wait = BuildWaits.ShownAsync(builds, outcome, sinceRound, token);
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return wait.IsCompletedSuccessfully && HaveWholeCommands(builds);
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
