using Daybook.BookKeeper.Wire;
using Microsoft.Extensions.Logging;

namespace Daybook.BookKeeper.Reading;

/// <summary>What readers log.</summary>
internal static partial class ReadLog
{
    [LoggerMessage(7009, LogLevel.Debug, "Bookie {Bookie} did not return entry {Entry} of ledger {Ledger} ({Error}).")]
    public static partial void CopyFailed(ILogger log, long ledger, long entry, string bookie, BookKeeperError error);

    [LoggerMessage(7010, LogLevel.Debug, "Bookie {Bookie} did not answer a long poll of ledger {Ledger} ({Status}).")]
    public static partial void PollFailed(ILogger log, long ledger, string bookie, BookieStatus status);
}
