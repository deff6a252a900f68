using Microsoft.Extensions.Logging;

namespace Daybook.BookKeeper.Recovering;

internal static partial class RecoveryLog
{
    [LoggerMessage(7012, LogLevel.Information, "Ledger {Ledger} was recovered and closed at entry {LastEntry}, {Length} bytes")]
    public static partial void Recovered(ILogger logger, LedgerId ledger, EntryId lastEntry, long length);

    [LoggerMessage(7013, LogLevel.Information,
        "The metadata of ledger {Ledger} was changed by another client during recovery; reading it again")]
    public static partial void Overtaken(ILogger logger, LedgerId ledger);
}
