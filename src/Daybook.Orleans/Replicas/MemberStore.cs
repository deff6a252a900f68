using Daybook.Coordination;

namespace Daybook.Orleans.Replicas;

/// <summary>What the replicas keep in the book's coordinator: the list of members, and one lease for each.</summary>
/// <param name="open">Waits until the coordinator is open.</param>
internal sealed class MemberStore(Func<CancellationToken, Task<ICoordinator>> open)
{
    private ICoordinator? _coordinator;

    /// <summary>The lease that a replica holds while it runs.</summary>
    public static string LeaseOf(SiloAddress silo) =>
        $"replicas/alive/{string.Concat(silo.ToParsableString().Select(c => char.IsAsciiLetterOrDigit(c) || c == '.' ? c : '-'))}";

    public async ValueTask<ICoordinator> CoordinatorAsync(CancellationToken cancellationToken) =>
        _coordinator ??= await open(cancellationToken).ConfigureAwait(false);

    public async ValueTask<ILease> AcquireAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        var coordinator = await CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        return await coordinator.AcquireAsync(LeaseOf(silo), cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<bool> HasLeaseAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        var coordinator = await CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        return await coordinator.HolderOfAsync(LeaseOf(silo), cancellationToken).ConfigureAwait(false) is not null;
    }

    public async Task<MemberList> ReadAsync(CancellationToken cancellationToken = default)
    {
        var coordinator = await CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        return ListIn(await coordinator.ReadAsync(MemberList.Key, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Changes the list by compare-and-set, and starts over when another replica has written first.</summary>
    /// <param name="change">Returns null to leave the list as it is.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Whether the list was changed.</returns>
    public async Task<bool> ChangeAsync(Func<MemberList, MemberList?> change, CancellationToken cancellationToken = default)
    {
        var coordinator = await CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var record = await coordinator.ReadAsync(MemberList.Key, cancellationToken).ConfigureAwait(false);
            if (change(ListIn(record))?.ToBytes() is not { } bytes)
                return false;
            try
            {
                if (record is null)
                    await coordinator.CreateAsync(MemberList.Key, bytes, cancellationToken).ConfigureAwait(false);
                else
                    await coordinator.UpdateAsync(MemberList.Key, bytes, record.Version, cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
            {
                // Perhaps only a heartbeat came in between; the change decides again.
            }
        }
    }

    private static MemberList ListIn(CoordinationRecord? record) => record is null ? MemberList.Empty : MemberList.Parse(record.Value);
}
