using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>Checks that a tenant can be deleted, and waits until the consumers have handled all its events.</summary>
/// <param name="admin">The administration of the book.</param>
/// <param name="client">The book.</param>
/// <param name="tenant">The tenant's name.</param>
/// <param name="force">See <see cref="RemovalOptions.Force"/>.</param>
internal sealed class TenantDeletionCheck(BookAdmin admin, BookClient client, string tenant, bool force)
{
    public RemovalOrder Order { get; } = JournalRemoval.OrderOf(tenant, client.Time.GetUtcNow(), force);

    /// <summary>A tenant that is still active could record another event after the check, so it is suspended, and checked again.</summary>
    /// <exception cref="DaybookException">The tenant must not be deleted. It has its former state then.</exception>
    public async ValueTask<RemovalFindings> RunAsync(TenantState state, CancellationToken cancellationToken)
    {
        var callers = RemovalCaller.Of(client);
        var findings = await client.Removals.CheckAsync(Order, callers, cancellationToken).ConfigureAwait(false);
        if (force || !findings.HasConsumers || state is TenantState.Deleting or TenantState.Deleted)
            return findings;
        try
        {
            if (state == TenantState.Active)
                await admin.OrderAsync(TenantOrder.Suspend, tenant, cancellationToken).ConfigureAwait(false);
            return await SettleAsync(callers, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.TenantDeleted)
        {
            return findings; // another caller has started the deletion meanwhile
        }
        catch when (state == TenantState.Active)
        {
            await admin.OrderAsync(TenantOrder.Resume, tenant, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Reactions can still send commands to a suspended tenant, so it repeats the check until they have sent none.</summary>
    private async ValueTask<RemovalFindings> SettleAsync(RemovalCaller[] callers, CancellationToken cancellationToken)
    {
        await DrainAsync(cancellationToken).ConfigureAwait(false); // closes all partitions, whose transactions the next round drains
        for (var before = await DrainAsync(cancellationToken).ConfigureAwait(false); ;)
        {
            var findings = await client.Removals.CheckAsync(Order, callers, cancellationToken).ConfigureAwait(false);
            var after = await DrainAsync(cancellationToken).ConfigureAwait(false);
            if (after.SequenceEqual(before))
                return findings;
            before = after;
        }
    }

    private Task<long[]> DrainAsync(CancellationToken cancellationToken) => Task.WhenAll(client.Partitions.Map.All.Select(
        partition => client.Removals.AskAsync(new TenantStepQuery(partition, TenantStep.Drain, tenant), cancellationToken)));
}
