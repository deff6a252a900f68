using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>Where the coordinator keeps what is known of ledgers that left their store for an under-store.
/// Only <c>Daybook.Tiering</c> reads them.</summary>
internal static class OffloadedLedgers
{
    /// <summary>Under which the records are.</summary>
    public const string Prefix = "offloaded";

    public static string KeyOf(LedgerId ledger) => $"{Prefix}/{ledger}";

    /// <summary>Refuses a book whose ledgers have moved, since they would look lost to a reader of the ledger store alone.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/> when ledgers were moved.</exception>
    public static async ValueTask ExpectNoneAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var moved = await coordinator.ListAsync(Prefix, cancellationToken).ConfigureAwait(false);
        if (moved.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Ledgers of this book are in an under-store ({moved.Count}, among them {moved[0][(Prefix.Length + 1)..]}). Open it with " +
                "WithTiers and the same "
                + "under-store; commands of 'daybook' take it as --under PLACE.");
    }
}
