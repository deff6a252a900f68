using System.Collections.Concurrent;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>Logs, once each, the faults that the IL of consumers suggests. IL differs between builds, so these never fail a start.
/// </summary>
internal sealed partial class ConsumerWarnings(ILogger logger)
{
    private readonly ConcurrentDictionary<(ProjectionId, string), bool> _logged = new();

    public void Report(IEnumerable<OpenProjection> consumers)
    {
        foreach (var consumer in consumers)
        {
            var id = consumer.Writer.Projection;
            foreach (var property in consumer.NotIndexed.Where(property => _logged.TryAdd((id, property), true)))
                LogNotIndexed(logger, id.Label, property);
        }
    }

    [LoggerMessage(1831, LogLevel.Warning, "{Projection} does not index '{Property}', because it may depend on more than its document. " +
        "Queries compute it in the process. If it depends only on the document, mark it with [DerivedValue]")]
    private static partial void LogNotIndexed(ILogger logger, string projection, string property);
}
