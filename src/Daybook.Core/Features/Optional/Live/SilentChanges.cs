using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Finds the changes of a read model that have no event: the refold at the end of a removal, and the switch from a previous
/// version. It looks only while one is under way. One caller at a time, except for <see cref="Suspect"/>.</summary>
internal sealed class SilentChanges(ReadModelPlan plan, TimeProvider time)
{
    private HashSet<string> _removals = [];
    private long _suspected;
    private long _checked;
    private volatile bool _hasSeenRemoval;
    private bool _isUntraceable;

    /// <summary>Whether it must be asked again, although no event arrives.</summary>
    public bool AreExpected => _isUntraceable || _removals.Count > 0;

    /// <summary>A removal may be under way.</summary>
    /// <param name="isRemoval">Whether its notice was read.</param>
    public void Suspect(bool isRemoval)
    {
        if (isRemoval)
            _hasSeenRemoval = true;
        Interlocked.Increment(ref _suspected);
    }

    /// <summary>Whether any document may have changed since the last call.</summary>
    public async ValueTask<bool> HaveHappenedAsync(ReadModelGate gate, CancellationToken cancellationToken)
    {
        if (plan.Site.ConfirmBook is { } connect)
            await connect(cancellationToken).ConfigureAwait(false);
        var index = plan.Site.Index();
        var haveHappened = _isUntraceable;
        var survey = gate.Sampler is null ? null : await gate.Sampler.RecentAsync(cancellationToken).ConfigureAwait(false);
        // Below level 0.7.0, forgetting stores no order whose end could be seen.
        _isUntraceable = survey is { IsBorrowing: true } || (_hasSeenRemoval && !index.IsAtNewestLevel);
        var suspected = Interlocked.Read(ref _suspected);
        if (suspected == _checked && _removals.Count == 0)
            return haveHappened;
        var listed = await new RemovalClient(index.Owners, plan.Scheduler, time).ListAsync(cancellationToken).ConfigureAwait(false);
        var before = _removals;
        _removals = [.. listed.Select(each => each.Id)];
        haveHappened |= suspected != _checked; // that removal may have ended already
        _checked = suspected;
        return haveHappened || !before.IsSubsetOf(_removals);
    }
}
