using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>Notices a removal that is completed while a book is being copied. The copy may have the removed bytes, and no order that would
/// remove them.</summary>
internal sealed class RemovalWatch(ICoordinator coordinator, long? version)
{
    public static async ValueTask<RemovalWatch> StartAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        new(coordinator, (await coordinator.ReadAsync(BookKeys.LastRemoval, cancellationToken).ConfigureAwait(false))?.Version);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: a removal was completed since the start.</exception>
    public async ValueTask ExpectNoneAsync(CancellationToken cancellationToken)
    {
        if ((await coordinator.ReadAsync(BookKeys.LastRemoval, cancellationToken).ConfigureAwait(false))?.Version != version)
            throw new DaybookException(ErrorCode.Truncated,
                "A redaction or deletion was completed while the book was being copied, so the copy may have the removed data. Try again.");
    }
}
