using Daybook.Embedded.Files;
using Daybook.Embedded.Store;
using Daybook.Embedded.Store.Log;
using Daybook.Scheduling;

namespace Daybook.Embedded.Tests.Store;

/// <summary>The log gets its next file even while no thread of the pool is free: what occupies the threads may wait for the log.</summary>
public sealed class SegmentSupplyTests : IDisposable
{
    private const int Bytes = 64 * 1024;
    private readonly TemporaryFolder _folder = new();
    private readonly DataFolder _data;
    private readonly SegmentFiles _files;
    private readonly BusyScheduler _busy = new();

    public SegmentSupplyTests()
    {
        _data = DataFolder.Open(new Daybook.Files.PhysicalFileSystem(), _folder.Path, "ledgers", 2);
        _files = new SegmentFiles(_data);
    }

    public void Dispose()
    {
        _data.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void File_that_no_thread_has_made_yet_is_made_by_its_taker()
    {
        using var supply = new SegmentSupply(_files, Bytes, _busy);
        supply.Prepare(2);
        using var taken = supply.Take(2);
        _busy.RunAll();
        Assert.Equal(Bytes, taken.Length);
        Assert.Equal([2], _files.List());
    }

    [Fact]
    public void File_that_was_prepared_and_not_needed_is_removed_and_not_made_later()
    {
        new SegmentSupply(_files, Bytes, _busy).Dispose();
        var supply = new SegmentSupply(_files, Bytes, _busy);
        supply.Prepare(2);
        supply.Dispose();
        _busy.RunAll();
        Assert.Empty(_files.List());
    }

    /// <summary>Its threads do something else until the test lets them go on.</summary>
    private sealed class BusyScheduler : Scheduler
    {
        private readonly Queue<IThreadPoolWorkItem> _waiting = [];

        public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) => _waiting.Enqueue(work);

        public void RunAll()
        {
            while (_waiting.TryDequeue(out var work))
                work.Execute();
        }
    }
}
