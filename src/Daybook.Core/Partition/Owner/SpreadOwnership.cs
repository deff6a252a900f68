using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Lets each partition of a book have its owner in another process: only the lease of the partition decides.</summary>
internal sealed class SpreadOwnership(Opening<StoredBook> storage, BookAgreement agreement) : IBookOwnership
{
    /// <summary>Is read before each takeover. A process that is too old for the book releases its leases.</summary>
    public CurrentLevel? Level { get; init; }

    public bool IsWhole => false;

    public DaybookException? Why => storage.Why;

    public string? Owner => null;

    public bool IsHeld => storage.Value is not null && Level is not { IsTooNew: true };

    /// <summary>An owner must decide by what was agreed on from its first command on.</summary>
    /// <exception cref="DaybookException">A transient one when this process cannot serve that: another one may, or the processes agree on
    /// something else.</exception>
    public async ValueTask<OwnedBook> AcquireAsync(CancellationToken cancellationToken)
    {
        if (Level is not null)
            await Level.RefreshAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await agreement.ReachAsync(considers: false, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (PartitionErrors.IsPermanent(e))
        {
            throw new DaybookException(ErrorCode.NotOwner, e.Message, e);
        }
        return new OwnedBook(await storage.OpenedAsync(cancellationToken).ConfigureAwait(false), null);
    }

    public ValueTask OvertakenAsync(PartitionId partition) => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
