using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Whether a build follows the book's order, and which partition then leads it. Its sink decides the first at the first claim, so
/// that processes cannot disagree. Safe for many threads.</summary>
/// <param name="writer">The build, whose sink stores the choice.</param>
/// <param name="context">What it shares with other builds.</param>
/// <param name="current">Returns the writer of the build that readers see.</param>
/// <param name="changed">Called when the order or the lead may have changed.</param>
internal sealed class BuildOrder(IAtomicWriter writer, ProjectionRunnerContext context, Func<IProjectionWriter?> current, Action changed)
{
    private readonly AsyncLock _choosing = new(context.Scheduler);
    private readonly Signal _changed = new(context.Scheduler);
    private volatile string? _start; // the position of its kind of build before the first batch; null unless it is ordered
    private volatile bool _isClaimed;
    private volatile bool _hasChosen;

    /// <summary>False too while that is not known.</summary>
    public bool IsOrdered => _start is not null;

    /// <summary>Whether its position has no <see cref="OrderMark"/>, as releases up to 0.6.0 stored it for <c>Atomic</c>. Such a build runs
    /// by command, stops as a whole, and is led by the first partition. It keeps that form, so that those releases can continue
    /// it.</summary>
    public bool IsUnmarked => _start is "";

    /// <summary>Null unless the build is known to be ordered, and this process knows its lead.</summary>
    public BuildLead? Lead => _start switch { null => null, "" => BuildLead.Default, _ => Leads.Find(writer.Projection.Name) };

    /// <summary>Whether the sink has said that the build runs by partition.</summary>
    public bool IsByPartition => _hasChosen && !IsOrdered;

    public OrderRule Rule { get; } = context.Audiences[writer.Projection.Name].Order!;

    /// <inheritdoc cref="OrderRule.Wanted"/>
    public ProjectionOrder Wanted => IsUnmarked ? ProjectionOrder.ByCommand : Rule.Wanted;

    private ProjectionLeads Leads => context.Site.Leads!;

    /// <summary>Precedes each claim, so that the runner reports a sink that fails. A runner that does not fit the stored build claims
    /// nothing, and waits here until it is replaced.</summary>
    /// <param name="site">The partition whose owner runs it.</param>
    /// <param name="lead">The lead that the runner was made for; null if it applies one partition.</param>
    /// <param name="cancellationToken">Stops the runner.</param>
    public async ValueTask ChooseAsync(HostedPartition site, BuildLead? lead, CancellationToken cancellationToken)
    {
        using (await _choosing.EnterAsync(cancellationToken).ConfigureAwait(false))
        {
            if (!IsOrdered || Lead?.Partition == site.Id)
                await AskSinkAsync(site, cancellationToken).ConfigureAwait(false);
            if (_start == StoredOrder.Start && (Lead is not { } known || (!known.IsStored && known.Partition == site.Id)))
                await ResolveLeadAsync(cancellationToken).ConfigureAwait(false);
        }
        NoteChange();
        await _changed.WaitForAsync(() => Lead == lead && IsOrdered == (lead is not null), cancellationToken).ConfigureAwait(false);
        if (lead?.Excludes(site.Feed.Epoch) == true)
            throw ProjectionErrors.Stale(writer.Projection, site.Id, lead.ClaimOf(site.Feed.Epoch), lead.Above.Next);
    }

    /// <inheritdoc cref="ProjectionLeads.ResolveAsync" path="/summary"/>
    public async ValueTask ResolveLeadAsync(CancellationToken cancellationToken)
    {
        await Leads.ResolveAsync(writer.Projection.Name, context.Audiences, cancellationToken).ConfigureAwait(false);
        NoteChange();
    }

    /// <summary>Reads the stored checkpoint, for a process without the runner.</summary>
    /// <returns>Null if the build does not follow the order, or has not started.</returns>
    public async ValueTask<OrderedCheckpoint?> ReadAsync(CancellationToken cancellationToken)
    {
        using var turn = await _choosing.EnterAsync(cancellationToken).ConfigureAwait(false);
        var text = await writer.ReadPositionAsync(cancellationToken).ConfigureAwait(false);
        var start = text is "" && !IsUnmarked ? null : StoredOrder.StartOf(text);
        _hasChosen &= start == _start;
        _start = start;
        NoteChange();
        return IsOrdered ? OrderedCheckpoint.Parse(text, context.Site.Index().Map.Count) : null;
    }

    /// <summary>The view of a build without a batch. A shadow ends at the checkpoints of the current build, and those separate
    /// commands only if that build runs by command.</summary>
    public async ValueTask<ProjectionOrder> FirstViewAsync(ProjectionBuild build, CancellationToken cancellationToken)
    {
        if (build.Feed is not null && current() is IAtomicWriter compared
            && await compared.ReadPositionAsync(cancellationToken).ConfigureAwait(false) is not StoredOrder.Start and var text)
            return OrderMark.Parse(text).Mark?.View ?? ProjectionOrder.ByRecord;
        return Wanted == ProjectionOrder.ByCommand ? Wanted : ProjectionOrder.ByRecord;
    }

    /// <summary>A runner in this process has checked the checkpoints against the journals.</summary>
    public void NoteClaimed()
    {
        _isClaimed = true;
        _changed.Raise();
    }

    /// <summary>Waits for <see cref="NoteClaimed"/>, unless the runner may be in another process.</summary>
    public ValueTask ClaimedAsync(bool isSpread, CancellationToken cancellationToken) =>
        _changed.WaitForAsync(() => isSpread || _isClaimed, cancellationToken);

    /// <summary>With one partition, all orders are the same, but only an ordered build can reload states. A sink that has lost the build
    /// gets the earlier choice again.</summary>
    private async ValueTask AskSinkAsync(HostedPartition site, CancellationToken cancellationToken)
    {
        var needsMerge = context.Site.Partitions() > 1 || context.Audiences[writer.Projection.Name].States is not null;
        var start = _hasChosen ? _start
            : needsMerge && Rule.WantsMerge && OrderRule.ObstacleOf(writer, context.Site.IsSpread) is null ? StoredOrder.Start
            : null;
        var stored = await writer.ChooseOrderAsync(site.Id, site.Feed.Epoch, start, cancellationToken).ConfigureAwait(false);
        _start = stored is null ? null : StoredOrder.StartOf(stored);
        _hasChosen = true;
    }

    private void NoteChange()
    {
        _changed.Raise();
        changed();
    }
}
