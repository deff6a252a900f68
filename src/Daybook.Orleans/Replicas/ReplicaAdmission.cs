namespace Daybook.Orleans.Replicas;

/// <summary>
/// Checks the listed replicas before this one sends anything to them. Those without a lease are declared dead: they have all crashed, or
/// the database is a copy and they belong to the original. Those with a lease must be able to work with this one.
/// </summary>
internal sealed class ReplicaAdmission(MemberStore store, ReplicaOptions options, ILocalSiloDetails self)
{
    /// <summary>Whether addresses that cannot reach each other are an error.</summary>
    public bool NeedsOneCluster { get; init; } = true;

    /// <summary>Call it while this replica holds its own lease.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, naming the option.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!await store.HasLeaseAsync(self.SiloAddress, cancellationToken).ConfigureAwait(false))
            return; // this coordinator does not know the holders of leases
        var list = await store.ReadAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(list.Living.Select(member => CheckAsync(member, cancellationToken))).ConfigureAwait(false);
    }

    private async Task CheckAsync(Member member, CancellationToken cancellationToken)
    {
        if (await IsRunningAsync(member.Address, cancellationToken).ConfigureAwait(false))
        {
            if (ConflictWith(member) is { } conflict)
                throw new DaybookException(ErrorCode.InvalidArgument, conflict);
            return;
        }
        await store.ChangeAsync(list => list.WithDead(member.Address), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>After an outage of the coordinator, a running replica renews its lease before anybody else can take it.</summary>
    private async Task<bool> IsRunningAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        return await HasLeaseAsync().ConfigureAwait(false)
            || !await store.LeaseEndsAsync(silo, unless: HasLeaseAsync, cancellationToken).ConfigureAwait(false);

        Task<bool> HasLeaseAsync() => store.HasLeaseAsync(silo, cancellationToken);
    }

    private string? ConflictWith(Member member)
    {
        if (member.Spreads != options.SpreadPartitions)
            return $"The replica at {member.Address.Endpoint} has a different value for the option " +
                $"{nameof(ReplicaOptions.SpreadPartitions)}. To change it, stop all replicas first.";
        return NeedsOneCluster && ReplicaProbe.MismatchOf(self, member) is { } cause
            ? ReplicaCluster.Describe(cause, "This replica cannot start.")
            : null;
    }
}
