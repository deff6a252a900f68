using Daybook.Core.Operations;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>
/// Names the projection that keeps every event as a row. A runner inserts the rows that <see cref="EventRowDecoder"/> makes. When the
/// journal loses or changes events later, <see cref="EventsTableFollower"/> makes the rows equal to it again.
/// </summary>
[Projection(Name)]
internal sealed class EventsTable : ITakesAnyEvent
{
    public const string Name = "events";
}
