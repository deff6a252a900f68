using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Upgrading;

internal static class OldLevels
{
    /// <summary>Gives the records of a closed book a level below 0.6.0. Its entries stay as they are.</summary>
    /// <param name="records">The book's coordinator.</param>
    /// <param name="level">The level; null for a book that has no record of it.</param>
    public static async Task LowerAsync(ICoordinator records, Version? level)
    {
        var naming = (await records.ReadAsync(BookKeys.Naming))!;
        var spelling = NamingRecord.Parse(naming.Value.Span).Naming;
        if (level is null)
            await records.DeleteAsync(naming.Key, naming.Version);
        else
            await records.UpdateAsync(naming.Key, NamingRecord.ToBytes(spelling, new(level)), naming.Version);
        await ChangeManifestsAsync(records, manifest => manifest with { Level = level });
    }

    /// <summary>Drops the indexes that 0.2.0 did not have, and the recovery points that need them. No journal may be truncated.</summary>
    public static Task DropIndexesAsync(ICoordinator records) =>
        ChangeManifestsAsync(records, manifest => manifest with { Heads = null, Summaries = null, RecoveryPoint = null });

    private static async Task ChangeManifestsAsync(ICoordinator records, Func<JournalManifest, JournalManifest> change)
    {
        foreach (var key in await records.ListAsync(BookKeys.Journals))
        {
            var record = (await records.ReadAsync(key))!;
            await records.UpdateAsync(key, change(JournalManifest.Parse(key, record.Value.Span)).ToBytes(), record.Version);
        }
    }
}
