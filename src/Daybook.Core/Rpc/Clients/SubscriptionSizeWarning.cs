using Daybook.Coordination;
using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Rpc;

/// <summary>Warns while the record of a subscription is more than half full; see docs/reference/sizes.md.</summary>
internal sealed partial class SubscriptionSizeWarning(ILogger logger, TimeProvider time)
{
    private readonly ConditionLog<string> _large = new(time);

    /// <summary>Call it with every change. Subscribers write their heartbeats into the record, so the warning is repeated.</summary>
    public void Observe(string subscription, int bytes)
    {
        if (bytes <= CoordinationKey.MaxValueBytes / 2)
        {
            if (_large.End(subscription, out _))
                LogSmall(logger, subscription);
        }
        else if (_large.Observe(subscription, out _))
        {
            LogLarge(logger, subscription, bytes);
        }
    }

    [LoggerMessage(1240, LogLevel.Warning, "Subscription {Subscription} takes {Bytes} bytes, and cannot park events beyond 56 KiB. " +
        "Replay or drop its parked events")]
    private static partial void LogLarge(ILogger logger, string subscription, int bytes);

    [LoggerMessage(1241, LogLevel.Information, "Subscription {Subscription} has enough room for parked events again")]
    private static partial void LogSmall(ILogger logger, string subscription);
}
