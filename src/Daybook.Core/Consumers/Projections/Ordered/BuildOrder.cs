using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Whether a build follows the book's order, and which partition then leads it. Its sink decides the first at the first claim, so
/// that processes cannot disagree. Safe for many threads.</summary>
/// <param name="writer">The build, whose sink stores the choice.</param>
/// <param name="context">What it shares with other builds.</param>
/// <param name="current">Returns the writer of the build that readers see.</param>
internal sealed class BuildOrder(IOrderedWriter writer, ProjectionRunnerContext context, Func<IProjectionWriter?> current)
{
    private readonly AsyncLock _choosing = new(context.Scheduler);
    private readonly Signal _changed = new(context.Scheduler);
    private volatile bool _isOrdered;
    private volatile bool _isClaimed;
    private volatile bool _hasChosen;

    /// <summary>False too while that is not known.</summary>
    public bool IsOrdered => _isOrdered;

    /// <summary>Null unless the build is known to be ordered, and this process knows its lead.</summary>
    public BuildLead? Lead => _isOrdered ? Leads.Find(writer.Projection.Name) : null;

    /// <summary>Whether a runner in this process has checked the checkpoints against the journals.</summary>
    public bool IsClaimed => _isClaimed;

    /// <summary>Whether the sink has said that the build runs by partition.</summary>
    public bool IsByPartition => _hasChosen && !_isOrdered;

    public OrderRule Rule { get; } = context.Audiences[writer.Projection.Name].Order!;

    /// <inheritdoc cref="OrderRule.Wanted"/>
    public ProjectionOrder Wanted => Rule.Wanted;

    private ProjectionLeads Leads => context.Leads!;

    /// <summary>Finds out the order and the lead, before a claim.</summary>
    public async ValueTask ChooseAsync(PartitionFeed feed, OrderedSource source, CancellationToken cancellationToken)
    {
        using var turn = await _choosing.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (!_isOrdered || Lead?.Partition == feed.Partition)
            await AskSinkAsync(feed, source, cancellationToken).ConfigureAwait(false);
        var needsLead = _isOrdered && (Lead is not { } known || (!known.IsStored && known.Partition == feed.Partition));
        if (needsLead)
            await ResolveLeadAsync(cancellationToken).ConfigureAwait(false);
        _changed.Raise();
        if (Lead is { } lead && lead.Partition == feed.Partition && lead.Excludes(feed.Epoch))
            throw ProjectionErrors.Stale(writer.Projection, feed.Partition, lead.ClaimOf(feed.Epoch), lead.Above.Next);
    }

    /// <inheritdoc cref="ProjectionLeads.ResolveAsync" path="/summary"/>
    public async ValueTask ResolveLeadAsync(CancellationToken cancellationToken)
    {
        await Leads.ResolveAsync(writer.Projection.Name, context.Audiences, cancellationToken).ConfigureAwait(false);
        _changed.Raise();
    }

    /// <summary>Whether a role was made for the order and the lead that the build has now.</summary>
    public bool Fits(RunnerRole role) => role.IsOrdered == _isOrdered && role.Lead == Lead;

    /// <summary>Waits until a role must be replaced.</summary>
    public Task OutdatedAsync(RunnerRole role, CancellationToken cancellationToken) =>
        WaitAsync(() => role.IsOver || !Fits(role), cancellationToken).AsTask();

    /// <summary>Reads the stored checkpoint, for a process without the runner.</summary>
    /// <returns>Null if the build does not follow the order, or has not started.</returns>
    public async ValueTask<OrderedCheckpoint?> ReadAsync(int partitions, CancellationToken cancellationToken)
    {
        using var turn = await _choosing.EnterAsync(cancellationToken).ConfigureAwait(false);
        var text = await ((IAtomicWriter)writer).ReadPositionAsync(cancellationToken).ConfigureAwait(false);
        _hasChosen &= _isOrdered == IOrderedWriter.IsOrdered(text);
        _isOrdered = IOrderedWriter.IsOrdered(text);
        _changed.Raise();
        return _isOrdered ? OrderedCheckpoint.Parse(text, partitions) : null;
    }

    /// <summary>The view of a build without a batch. A shadow ends at the checkpoints of the current build, and those separate
    /// commands only if that build runs by command.</summary>
    public async ValueTask<ProjectionOrder> FirstViewAsync(ProjectionBuild build, CancellationToken cancellationToken)
    {
        if (build.Feed is not null && current() is IAtomicWriter compared
            && await compared.ReadPositionAsync(cancellationToken).ConfigureAwait(false) is not IOrderedWriter.Start and var text)
            return OrderMark.Parse(text).Mark?.View ?? ProjectionOrder.ByRecord;
        return Wanted == ProjectionOrder.ByCommand ? Wanted : ProjectionOrder.ByRecord;
    }

    public void NoteClaimed()
    {
        _isClaimed = true;
        _changed.Raise();
    }

    public void Wake() => _changed.Raise();

    /// <summary>Waits until a condition holds. It is checked when this object changes, and at <see cref="Wake"/>.</summary>
    public ValueTask WaitAsync(Func<bool> condition, CancellationToken cancellationToken) =>
        _changed.WaitForAsync(condition, cancellationToken);

    /// <summary>A sink that has lost the build gets the earlier choice again.</summary>
    private async ValueTask AskSinkAsync(PartitionFeed feed, OrderedSource source, CancellationToken cancellationToken)
    {
        var wants = _hasChosen ? _isOrdered
            : Rule.WantsMerge && OrderRule.ObstacleOf(writer, source.IsSpread) is null;
        _isOrdered = await writer.ChooseOrderAsync(feed.Partition, feed.Epoch, wants, cancellationToken).ConfigureAwait(false);
        _hasChosen = true;
    }
}
