using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;

namespace Daybook.Hosting.Tests;

internal static class PreviousLevel
{
    /// <summary>Has a book in memory start at the level of 0.6.0, and stay there until it is finalized by a call.</summary>
    public static DaybookBuilder AtPreviousLevel(this DaybookBuilder book) => book
        .Configure(options => options.FinalizeUpgradeAfter = null)
        .UseCoordinator(async token =>
        {
            var coordinator = new MemoryCoordinator();
            await coordinator.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V06)), token);
            return coordinator;
        });
}
