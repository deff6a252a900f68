using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>What the parts of a partition's timers share.</summary>
/// <param name="Feed">The events of the partition.</param>
/// <param name="Table">The pending timers.</param>
/// <param name="Book">Where the commands go.</param>
/// <param name="Time">The clock.</param>
/// <param name="Scheduler">Runs the work.</param>
/// <param name="Logger">Where to log.</param>
internal sealed record TimerContext(
    IEventFeed Feed, IReadModel<TimerRow> Table, IReactingBook Book, TimeProvider Time, Scheduler Scheduler, ILogger Logger);
