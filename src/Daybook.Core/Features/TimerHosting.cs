using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Upgrade;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Attaches timers to a book. One that sends none still carries them past a truncation, and reports them.</summary>
internal sealed class TimerHosting : BookFeature
{
    public override IModelFeature NewModelPart() => new TimersFeature();

    public override void Attach(Book book, FeatureParts parts)
    {
        var engine = book.Engine;
        var (models, sendsTimers) = (engine.Plan.Models, engine.Plan.ReadModels.SendsTimers);
        var carrier = new TimerCarrier(models, engine.Storage, sendsTimers)
        {
            NotUpgraded = new CutBeforeImport(models, sendsTimers).CarryAsync,
        };
        parts.Services.Add<CarryTimers>(carrier.CarryAsync);
        if (sendsTimers)
        {
            var recovery = new TimerRecovery(
                models, () => book.ReadModels.Opened().Sink, (table, token) => engine.Upgrade.TimersStartingAsync(book, table, token));
            parts.Owned.Add(recovery.Attach);
            parts.Services.Add<ICutRecovery>(recovery);
            parts.Services.Add<IPendingTimers>(new TimerLookup(
                book.Client.Partitions, () => book.ReadModels.Opened().Sink, book.Scheduler.RunningClock(book.Time), engine.Plan.Logger)
            {
                NamesInCode = aggregate => TypeReflection.IsSupported ? TimerCode.NamesSetFor(aggregate, models.Now) : [],
            });
            return;
        }
        var unsent = new UnsentTimers(engine.Storage, engine.Services, engine.Plan.Account, engine.Plan.Logger);
        parts.Owned.Add(unsent.Watch);
        parts.Status.Add(() => unsent.Status);
    }
}
