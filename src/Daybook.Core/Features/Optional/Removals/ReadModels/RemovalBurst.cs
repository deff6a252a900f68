using System.Collections.Concurrent;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>
/// Lets removals that are ordered together share one refold, although they reach the read models at different times. Each is checked before
/// it is placed, so a single removal does not wait. Thread-safe.
/// </summary>
internal sealed class RemovalBurst(RemovalHost host)
{
    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(50);

    /// <summary>A check that no order has followed by then was a dry run, or was refused.</summary>
    private static readonly TimeSpan s_untilPlaced = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(RemovalKind Kind, string? Name), long> _checkedAt = new();

    /// <summary>Notes a check of a removal that needs a refold.</summary>
    public void Expect(RemovalScope scope)
    {
        DropOld();
        _checkedAt[KeyOf(scope)] = host.Time.GetTimestamp();
    }

    /// <summary>Notes that a removal waits for the read models.</summary>
    public void Arrive(RemovalScope scope) => _checkedAt.TryRemove(KeyOf(scope), out _);

    /// <summary>Waits for a limited time while expected removals are on their way.</summary>
    /// <param name="hasArrived">Whether the order with a token waits for the read models.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask GatherAsync(Func<Guid, bool> hasArrived, CancellationToken cancellationToken)
    {
        var began = host.Time.GetTimestamp();
        var store = new RemovalStore(host.Storage.Value!.Coordinator, host.Partitions.Map);
        DropOld();
        while (!_checkedAt.IsEmpty && host.Time.GetElapsedTime(began) < s_longest
            && (_checkedAt.Any(each => host.Time.GetElapsedTime(each.Value) < s_untilPlaced)
                || (await store.ListAsync(cancellationToken).ConfigureAwait(false)).Exists(order => !hasArrived(order.Token))))
            await host.Scheduler.DelayAsync(s_look, host.Time, cancellationToken).ConfigureAwait(false);
    }

    private static (RemovalKind, string?) KeyOf(RemovalScope scope) =>
        (scope.Kind, scope.Streams is [var first, ..] ? first : scope.Tenant);

    private void DropOld()
    {
        foreach (var old in _checkedAt.Where(each => host.Time.GetElapsedTime(each.Value) > s_longest))
            _checkedAt.TryRemove(old);
    }
}
