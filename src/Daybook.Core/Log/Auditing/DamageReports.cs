using System.Globalization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// The coordination records that ask a partition's owner to check a derived ledger. A report is only a hint: the owner reads the ledger
/// itself before it drops anything. Layout in docs/internals/journal-format.md.
/// </summary>
internal static class DamageReports
{
    /// <summary>Reports a ledger, unless the owner has replaced it meanwhile or the journal is below level 0.4.0. A failure is ignored,
    /// because the finder may have only read access, and has its own error to show.</summary>
    /// <param name="coordinator">The book's records.</param>
    /// <param name="journal">The key of the manifest.</param>
    /// <param name="ledger">The ledger.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async ValueTask AddAsync(ICoordinator coordinator, string journal, LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            if (await coordinator.ReadAsync(journal, cancellationToken).ConfigureAwait(false) is not { } record)
                return;
            var manifest = JournalManifest.Parse(journal, record.Value.Span);
            if (manifest.WritesAt >= BookLevels.V06 && manifest.FindDerived(ledger) is not null)
            {
                await coordinator.CreateAsync(KeyOf(BookKeys.PartitionOf(journal), ledger), "{}"u8.ToArray(), cancellationToken)
                    .ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // It was reported already, or the next finder reports it.
        }
    }

    public static async ValueTask<List<(PartitionId Partition, LedgerId Ledger)>> ListAsync(
        ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var reports = new List<(PartitionId Partition, LedgerId Ledger)>();
        foreach (var key in await coordinator.ListAsync(BookKeys.Damaged, cancellationToken).ConfigureAwait(false))
        {
            if (key[(BookKeys.Damaged.Length + 1)..].Split('.') is [var first, var second]
                && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
                && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var ledger))
                reports.Add((new PartitionId(partition), new LedgerId(ledger)));
        }
        return reports;
    }

    public static async ValueTask RemoveAsync(
        ICoordinator coordinator, PartitionId partition, LedgerId ledger, CancellationToken cancellationToken)
    {
        if (await coordinator.ReadAsync(KeyOf(partition, ledger), cancellationToken).ConfigureAwait(false) is { } record)
            await coordinator.DeleteAsync(record.Key, record.Version, cancellationToken).ConfigureAwait(false);
    }

    private static string KeyOf(PartitionId partition, LedgerId ledger) => $"{BookKeys.Damaged}/{partition}.{ledger}";
}
