using Daybook.Jobs;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Reading;

/// <summary>Removes the objects of deleted ledgers from a disk tier. Only the process that deletes a ledger learns of that, so the others
/// compare their objects with the book's records at intervals.</summary>
internal sealed class DiskSweeper(DiskTier disk, LedgerCopies copies)
{
    private static readonly NextRun s_later = NextRun.After(TimeSpan.FromMinutes(10));

    public void Start(JobSupervisor jobs) => jobs.Start(new("disk-cache") { First = s_later }, async (_, token) =>
    {
        await SweepAsync(token).ConfigureAwait(false);
        return s_later;
    });

    public async ValueTask SweepAsync(CancellationToken cancellationToken)
    {
        await ForgetDeletedAsync(cancellationToken).ConfigureAwait(false);
        await disk.FinishDeletionsAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask ForgetDeletedAsync(CancellationToken cancellationToken)
    {
        if (await disk.ListAsync(cancellationToken).ConfigureAwait(false) is not [_, ..] names)
            return;
        var ledgers = await copies.Records.ListAsync(cancellationToken).ConfigureAwait(false);
        var kept = ledgers.Select(ledger => ledger.ToString()).ToHashSet(StringComparer.Ordinal);
        foreach (var name in names.Where(name => name.Split('/') is [_, var ledger, _, _] && !kept.Contains(ledger)))
            disk.Forget(name);
    }
}
