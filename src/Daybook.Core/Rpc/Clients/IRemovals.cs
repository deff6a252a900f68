using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>Carries out the orders to remove stored bytes, in the partitions of this process.</summary>
internal interface IRemovals
{
    /// <summary>Stores an order and starts it.</summary>
    /// <returns>False if an unfinished order with other content has its id.</returns>
    ValueTask<bool> TryPlaceAsync(RemovalOrder order, CancellationToken cancellationToken);

    /// <summary>The unfinished orders.</summary>
    ValueTask<RemovalStatus[]> ListAsync(CancellationToken cancellationToken);

    /// <summary>Has the stored orders read again.</summary>
    void Wake();
}
