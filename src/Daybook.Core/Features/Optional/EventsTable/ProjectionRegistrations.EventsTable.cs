using Daybook.Core.Features;
using Daybook.Projections;

namespace Daybook;

internal sealed partial class ProjectionRegistrations
{
    internal bool HasEventsTable => _all.Exists(r => r.Class == typeof(EventsTable));

    internal void AddEventsTable()
    {
        if (!HasEventsTable)
            _all.Add(new Registration(typeof(EventsTable), null, ProjectionId.Of, OpenEventsTable));
    }

    private static OpenProjection? OpenEventsTable(IProjectionSink sink, ProjectionParts parts)
    {
        var models = parts.Models ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "A plugin cannot add the events table. Call AddEventsTable in the program; the table then has the plugin's events too.");
        return sink is IEventsTableSink tables
            ? new OpenProjection(tables.EventsWriter(new EventsTable()), null, null)
            {
                Audience = EventAudience.Default with { Mirror = new EventRowDecoder(models) },
            }
            : null;
    }
}
