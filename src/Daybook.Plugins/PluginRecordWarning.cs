using Daybook.Coordination;
using Microsoft.Extensions.Logging;

namespace Daybook.Plugins;

/// <summary>Warns when the record of plugins is more than half full, once per version; see docs/reference/sizes.md.</summary>
internal sealed partial class PluginRecordWarning(ILogger logger)
{
    private long? _measured;

    public void Observe(AgreedPlugins agreed, long version)
    {
        if (version != _measured && agreed.ToBytes().Length is var bytes and > CoordinationKey.MaxValueBytes / 2)
            LogLarge(logger, agreed.Serving.Count, bytes);
        _measured = version;
    }

    [LoggerMessage(3210, LogLevel.Warning, "The record of the book's {Count} plugins takes {Bytes} bytes, and no plugin can be loaded " +
        "beyond 64 KiB. Remove or combine plugins")]
    private static partial void LogLarge(ILogger logger, int count, int bytes);
}
