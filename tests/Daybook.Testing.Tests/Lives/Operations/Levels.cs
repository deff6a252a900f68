using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Begins a life at an earlier level, finalizes its upgrade, and checks that nothing newer is written before that.</summary>
internal sealed class Levels(Life life)
{
    private Deployment Deployment => life.Deployment;

    /// <summary>The level that a life begins at.</summary>
    public static Version AtBirth(int seed) => seed % 10 is 0 or 2 ? BookLevels.Newest : BookLevels.V06;

    /// <summary>Call it before the first process starts.</summary>
    public async Task PrepareAsync()
    {
        if (life.Expected.Level < BookLevels.Newest)
            await Deployment.Site.Records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new(life.Expected.Level)));
    }

    /// <summary>The process may crash while its partitions raise their journals.</summary>
    public async Task<bool> FinalizeAsync(Random random)
    {
        if (life.Expected.Level == BookLevels.Newest)
            return false;
        await life.DuringWorkAsync(random, async () =>
        {
            await Deployment.Book.Admin.FinalizeUpgradeAsync();
            await Deployment.PauseAsync(TimeSpan.FromMicroseconds(random.Next(1, 50)));
            if (random.Next(2) == 0)
                return;
            await Deployment.CrashAsync();
            await Deployment.StartAsync(life.Expected.Release);
        });
        life.Expected.Level = BookLevels.Newest;
        return true;
    }

    public async Task CompareAsync(Inspection inspection)
    {
        var expected = life.Expected.Level;
        inspection.Expect("level", "of the book", expected, (await StoredLevel.ReadAsync(Deployment.Site.Records, default)).Level);
        foreach (var status in inspection.Book.Partitions)
        {
            var journal = inspection.Book.OwnerOf(status.Partition).Journal;
            inspection.Expect("level", $"of partition {status.Partition}", expected, journal.Manifest.WritesAt);
        }
    }
}
