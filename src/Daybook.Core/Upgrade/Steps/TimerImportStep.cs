using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Reactions;

namespace Daybook.Core.Upgrade;

/// <summary>Imports the timers whose events 0.1.0 truncated, which only the read models have. It needs a program that runs timers, so it
/// stays pending in a truncated book without them.</summary>
internal sealed class TimerImportStep : UpgradeStep
{
    public override string Name => "Import timers from the read models, if the application has timers";

    public override bool IsPending(PartitionFacts partition) => !partition.Journal.HasAllTimers;

    public ValueTask RunAsync(
        TimerTableStart table, IReactingBook book, EventCodec codec, UpgradeContext context, CancellationToken cancellationToken) =>
        table.Owner.Journal.Manifest.HasAllTimers ? default : LogAsync(table.Owner.Id, context,
            () => new TimerAdoption(table.Owner, table.Queue, book, codec, context.Logger).RunAsync(table.Checkpoint, cancellationToken));
}
