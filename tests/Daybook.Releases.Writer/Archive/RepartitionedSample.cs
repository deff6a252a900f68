using Daybook.Embedded;
using Daybook.Releases.Accounts;
#if BEFORE_0_4_0
using Daybook.Tiering;
#endif

namespace Daybook.Releases.Archive;

/// <summary>The accounts, moved from four partitions to three.</summary>
internal sealed class RepartitionedSample(string folder) : AccountsSample(folder)
{
    private int _partitions = 3;

    protected override int Partitions => _partitions;

    protected override async Task WriteAsync()
    {
        _partitions = 4;
        await base.WriteAsync();
        await using (var book = await OpenAsync())
        {
            var target = new DaybookBuilder().UseEmbedded(PathOf("moved"), SmallStore).Configure(o => o.MaxRecordBytes = 16 * 1024);
#if !BEFORE_0_7_0
            Tiering.TieringAdminExtensions.AllowRepeatedEvents(target); // its reaction is parked
#endif
            await book.RepartitionAsync(target, partitions: 3);
        }
        Directory.Delete(BookFolder, recursive: true);
        Directory.Move(PathOf("moved"), BookFolder);
        _partitions = 3;
    }
}
