using System.Collections.Concurrent;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Postgres.Schema;

/// <summary>Reports, once each, the projections whose code mentions other event types than their stored version. The first comparison
/// comes before the sink has a logger.</summary>
internal sealed partial class ShapeWarnings
{
    private readonly ConcurrentDictionary<(ProjectionId Projection, string Stored, string Now), bool> _isLogged = new();
    private volatile ILogger? _logger;

    internal void Add(ProjectionId projection, string stored, string now)
    {
        if (_isLogged.TryAdd((projection, stored, now), false) && _logger is { } logger)
            LogTo(logger);
    }

    internal void LogTo(ILogger logger)
    {
        _logger = logger;
        foreach (var (projection, stored, now) in _isLogged.Keys.Where(found => _isLogged.TryUpdate(found, true, false)))
            LogOtherEvents(logger, projection, now, stored);
    }

    [LoggerMessage(1832, LogLevel.Warning, "The code of projection {Projection} mentions the event types [{Now}], but its version was " +
        "stored with [{Stored}]. If it handles other events now, raise its Version to rebuild it")]
    private static partial void LogOtherEvents(ILogger logger, ProjectionId projection, string now, string stored);
}
