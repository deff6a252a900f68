using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>What the parts of a partition's timers share.</summary>
/// <param name="Run">The run that reads the partition's events for them.</param>
/// <param name="Table">The pending timers.</param>
/// <param name="Book">Where the commands go.</param>
/// <param name="Time">The clock.</param>
/// <param name="Scheduler">Runs the work.</param>
/// <param name="Logger">Where to log.</param>
internal sealed record TimerContext(
    EffectRun Run, IReadModel<TimerRow> Table, IReactingBook Book, TimeProvider Time, Scheduler Scheduler, ILogger Logger)
{
    public IEventFeed Feed => Run.Feed;
}
