using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Finds the age of the oldest command that a partition remembers, apart from those that it remembers for ever.</summary>
/// <param name="owner">The owner of the partition.</param>
/// <param name="time">The clock.</param>
[Unsupervised("One read for a gauge, which keeps its last value.")]
internal sealed class OldestCommand(PartitionOwner owner, TimeProvider time)
{
    private Task _reading = Task.CompletedTask;
    private Location _read;
    private long _inWindow = long.MaxValue;

    /// <summary>Null until it is known. The window keeps no times, so each call has its oldest record read for the next one.</summary>
    public TimeSpan? Age()
    {
        if (_reading.IsCompleted)
            _reading = ReadAsync();
        var oldest = owner.Index.Runs.Current.All.Where(open => !open.Run.IsExpired).Select(open => open.Run.Oldest)
            .Append(Volatile.Read(ref _inWindow)).Min();
        return oldest == long.MaxValue ? null : TimeSpan.FromMilliseconds(Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - oldest));
    }

    private async Task ReadAsync()
    {
        try
        {
            var request = new InspectRequest<Location>(partition =>
                partition.State.Commands is { Count: > 0 } window ? window.LocationOf(window.Oldest) : Location.None);
            owner.Post(request);
            if (await request.Task.ConfigureAwait(false) is not { IsNone: false } at || at == _read)
                return;
            var recorded = await new RecordReader(owner.Journal.Reader).ReadStampAsync(at, CancellationToken.None).ConfigureAwait(false);
            Volatile.Write(ref _inWindow, recorded.ToUnixTimeMilliseconds());
            _read = at;
        }
        catch (DaybookException)
        {
            // The gauge keeps its last value.
        }
    }
}
