using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Finds out whether a new subscription may be a renamed one, which would get the whole history again.</summary>
/// <param name="records">Reads subscriptions.</param>
/// <param name="list">Lists their names.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
internal sealed class FormerNames(
    ISubscriptionRecords records, Func<CancellationToken, ValueTask<IEnumerable<string>>> list, Scheduler scheduler, TimeProvider time)
{
    /// <summary>An application that has both subscriptions starts them within about five seconds of each other.</summary>
    private static readonly TimeSpan s_start = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an idle one has the same filter.</exception>
    public async ValueTask RequireNoneAsync(string name, StoredFilter filter, CancellationToken cancellationToken)
    {
        var prefix = filter.Tenant is { } tenant ? TenantScope.Named(tenant).SubscriptionPrefix : "";
        foreach (var other in await list(cancellationToken).ConfigureAwait(false))
        {
            if (other == name || !other.StartsWith(prefix, StringComparison.Ordinal))
                continue;
            if (await IsAbandonedAsync(other, filter, cancellationToken).ConfigureAwait(false))
                throw Refusal(name[prefix.Length..], other[prefix.Length..]);
        }
    }

    private static DaybookException Refusal(string name, string other) => new(ErrorCode.InvalidArgument,
        $"The subscription '{name}' is new, and '{other}' has the same filter and no subscriber. If it was renamed, keep the name " +
        $"'{other}', or it would handle all events again. Otherwise say where '{name}' starts: pass from: BookPosition.Beginning for " +
        "all events, or from: await HeadAsync() for new ones.");

    /// <summary>A subscriber that was killed stays a member, but no longer renews its membership. Nor does any while the clock stands.
    /// </summary>
    private async ValueTask<bool> IsAbandonedAsync(string name, StoredFilter filter, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        if (await BeatsAsync(name, filter, cancellationToken).ConfigureAwait(false) is not { } first)
            return false;
        var patience = first.Length == 0 ? s_start : Handover.Session;
        for (var waited = TimeSpan.Zero; waited < patience; waited += s_pause)
        {
            await scheduler.DelayAsync(s_pause, scheduler.RunningClock(time), cancellationToken).ConfigureAwait(false);
            if (await BeatsAsync(name, filter, cancellationToken).ConfigureAwait(false) is not { } beats || beats.Except(first).Any()
                || (beats.Length > 0 && time.GetTimestamp() == began))
                return false;
        }
        return true;
    }

    /// <returns>The last sign of life of each member; null if the subscription has another filter, or has handled nothing.</returns>
    private async ValueTask<(string, long)[]?> BeatsAsync(string name, StoredFilter filter, CancellationToken cancellationToken)
    {
        try
        {
            return await new SubscriptionRecord(records, name).ReadAsync(cancellationToken).ConfigureAwait(false) is { } state
                && state.Filter == filter.ToString() && BookPosition.Parse(state.Position).Places.ContainsAnyExcept(default(ReadPlace))
                    ? [.. state.Members.Select(member => (member.Id, member.Beat))]
                    : null;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
        {
            return null; // its own subscribers report that
        }
    }
}
