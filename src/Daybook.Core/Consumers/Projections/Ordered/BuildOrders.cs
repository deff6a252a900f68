using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Projections;

/// <summary>The <see cref="BuildOrder"/> of each build of a host. Safe for many threads.</summary>
internal sealed class BuildOrders(HostedBuilds builds, ProjectionRunnerContext context)
{
    private readonly ConditionalWeakTable<IOrderedWriter, BuildOrder> _orders = [];

    /// <summary>Null unless the writer fills a read model of the application that is not atomic, and can store a position.</summary>
    public BuildOrder? Of(IProjectionWriter? writer) =>
        writer is IOrderedWriter ordered and IAtomicWriter { IsAtomic: false }
        && context.Audiences.GetValueOrDefault(ordered.Projection.Name) is { Order: not null, Mirror: null }
            ? _orders.GetOrAdd(ordered, added => new BuildOrder(added, context, () => builds.CurrentOf(added.Projection.Name)))
            : null;

    /// <summary>Whether another process writes a build for the partitions of this one.</summary>
    public bool HasRemoteLead => Array.Exists(builds.All, build => Of(build.Writer) is { IsOrdered: true, Lead: null });

    public BuildOrder? OfCurrent(string projection) => Of(builds.CurrentOf(projection));

    /// <summary>The runner of a projection's only build, if that is here and shows each command as a whole.</summary>
    public OrderedRunner? WithWholeCommands(string projection) =>
        Array.FindAll(builds.All, build => build.Writer.Projection.Name == projection) is [var only]
        && Of(only.Writer)?.Lead is { HasWholeCommands: true } lead ? lead : null;

    /// <inheritdoc cref="OrderedBuildRpc"/>
    public async ValueTask<ProjectionStatus?> CarryOutAsync(BuildCall call, CancellationToken cancellationToken)
    {
        var build = Array.Find(builds.All, each => each.Writer.Projection == call.Projection && each.Writer.Build == call.Build);
        if (Of(build?.Writer)?.Lead is not { } lead)
            return null;
        switch (call.Order)
        {
            case AtomicOrder.Wait or AtomicOrder.Settle:
                await lead.WaitAsync(call.Position, call.Order == AtomicOrder.Settle, cancellationToken).ConfigureAwait(false);
                break;
            case AtomicOrder.Retry or AtomicOrder.Skip:
                lead.Resume(call.Position.Partition, call.Order == AtomicOrder.Skip ? call.Position : null);
                break;
            case AtomicOrder.Accept when lead.Completeness is { } completeness:
                await completeness.AcceptAsync(cancellationToken).ConfigureAwait(false);
                lead.ResumeAfterTruncation();
                break;
        }
        return lead.StatusOf(call.Position.Partition);
    }
}
