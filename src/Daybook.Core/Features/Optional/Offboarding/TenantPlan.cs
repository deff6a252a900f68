using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>The steps of a suspension and of a deletion, in their order. Records store their names.</summary>
internal sealed class TenantPlan(OffboardingBook book, JournalRemoval journals, TenantRecord record)
{
    private const string Reactions = "reactions", Journals = "journals", Keys = "keys", ReadModels = "read models";

    /// <summary>The first round finds all transactions decided, the second has their events handled, and the third shows that this caused
    /// no further command.</summary>
    private const int EqualRounds = 3;

    /// <summary>Runs the step that the record names.</summary>
    /// <param name="report">Records how much of it is done, and what holds it up.</param>
    /// <param name="stop">Stops it.</param>
    /// <returns>The next step; null after the last.</returns>
    public async Task<string?> RunAsync(Func<int, string?, Task> report, CancellationToken stop)
    {
        switch (record.Step)
        {
            case Reactions:
                await SettleAsync(stop).ConfigureAwait(false);
                return null;
            case Journals:
                await TenantKeys.CheckStoreAsync(book.Book, stop).ConfigureAwait(false);
                await journals.RunAsync(record, report, stop).ConfigureAwait(false);
                return Keys;
            case Keys:
                await TenantKeys.DeleteAsync(book.Book, TenantScope.Named(record.Tenant), record.Since, stop).ConfigureAwait(false);
                return ReadModels;
            case ReadModels:
                await SweepAsync(report, stop).ConfigureAwait(false);
                return null;
            default:
                await CloseAsync(stop).ConfigureAwait(false);
                return record.Deletes ? Journals : Reactions;
        }
    }

    private async Task CloseAsync(CancellationToken stop)
    {
        await book.EverywhereAsync(TenantStep.Refresh, record.Tenant, stop).ConfigureAwait(false);
        if (!record.Deletes)
            return;
        await book.Records.EndSuspensionAsync(record.Tenant, stop).ConfigureAwait(false);
        // Twice: a coordinator that was drained late may have locked streams of a partition that was drained early.
        await book.EverywhereAsync(TenantStep.Drain, record.Tenant, stop).ConfigureAwait(false);
        await book.EverywhereAsync(TenantStep.Drain, record.Tenant, stop).ConfigureAwait(false);
    }

    private async Task SettleAsync(CancellationToken stop)
    {
        using var unwatched = Job.SuspendWatch(); // it waits for reactions
        long[] last = [];
        for (var equal = 0; equal < EqualRounds;)
        {
            var marks = await book.EverywhereAsync(TenantStep.Settle, record.Tenant, stop).ConfigureAwait(false);
            (equal, last) = (marks.SequenceEqual(last) ? equal + 1 : 1, marks);
        }
    }

    private async Task SweepAsync(Func<int, string?, Task> report, CancellationToken stop)
    {
        foreach (var partition in book.Book.All)
        {
            await book.Book.Partitions.QueryAsync(new TenantStepQuery(partition, TenantStep.Sweep, record.Tenant), stop)
                .ConfigureAwait(false);
            if (100 * (partition.Value + 1) / book.Router.Map.Count is var percent && percent > record.Percent)
                await report(percent, null).ConfigureAwait(false);
        }
    }
}
