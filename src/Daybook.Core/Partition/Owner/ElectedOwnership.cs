using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Lets one process of a cluster own all partitions: the one that gets the book's lease. The others forward to it.</summary>
/// <param name="whole">Has the book's lease.</param>
/// <param name="member">Decides whether this process can serve what the cluster has agreed on.</param>
/// <param name="reachesOwner">Whether the owner has responded recently.</param>
internal sealed class ElectedOwnership(BookOwnership whole, SpreadOwnership member, Func<bool> reachesOwner) : IBookOwnership
{
    public bool IsWhole => true;

    public DaybookException? Why => whole.Why;

    public string? Owner => whole.Owner;

    public bool IsHeld => whole.IsHeld;

    /// <inheritdoc cref="BookOwnership.IsAlive"/>
    public bool IsAlive => whole.IsAlive;

    public Task<StoredBook>? StandingBy => whole.StandingBy;

    public bool IsForwarded => !IsHeld && reachesOwner();

    /// <summary>The agreement may change while a process waits for the lease, so it is checked before and after.</summary>
    public async ValueTask<OwnedBook> AcquireAsync(CancellationToken cancellationToken)
    {
        if (!IsHeld)
            await member.AcquireAsync(cancellationToken).ConfigureAwait(false);
        var book = await whole.AcquireAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await member.AcquireAsync(cancellationToken).ConfigureAwait(false);
            return book;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
        {
            await whole.DisposeAsync().ConfigureAwait(false); // another process may be able to serve it
            throw;
        }
    }

    public ValueTask OvertakenAsync(PartitionId partition) => whole.OvertakenAsync(partition);

    public ValueTask DisposeAsync() => whole.DisposeAsync();
}
