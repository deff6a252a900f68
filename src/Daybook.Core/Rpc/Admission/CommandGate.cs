using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Where the commands of a process enter a cluster (decision 103). Load that the cluster cannot take waits here, where it holds no locks
/// and costs the owners nothing, and is shed here.
/// </summary>
/// <param name="map">Finds the partitions of a command.</param>
/// <param name="timeout">How long a caller waits in all.</param>
/// <param name="admission">Bounds the commands that wait.</param>
/// <param name="log">Gets those that are shed.</param>
/// <param name="scheduler">Releases them.</param>
/// <param name="time">Measures their waits.</param>
internal sealed class CommandGate(
    PartitionMap map, TimeSpan timeout, AdmissionLimit admission, ShedLog log, Scheduler scheduler, TimeProvider time)
{
    private readonly SendWindow?[] _windows = new SendWindow?[map.Count];

    /// <summary>Starts the timeout of a command, and sends it as soon as there is room.</summary>
    /// <param name="command">The command.</param>
    /// <param name="send">Sends it without blocking, and leaves the slot when it is done, even after an error.</param>
    public ValueTask<Outcome> SendAsync(WriteRequest command, Func<WriteRequest, WindowSlot, ValueTask<Outcome>> send)
    {
        command.StartedAt = Instant.Now(time);
        var window = FullestOf(command);
        return window.Room > 0 ? send(command, window.Enter(command.StartedAt)) : WaitAndSendAsync(command, window, send);
    }

    private async ValueTask<Outcome> WaitAndSendAsync(
        WriteRequest command, SendWindow window, Func<WriteRequest, WindowSlot, ValueTask<Outcome>> send)
    {
        var waiting = new WaitingCommand(command);
        waiting.Enter(admission);
        window.Add(waiting);
        return await send(command, await waiting.Task.ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>A transaction counts only for the partition with the least room. Those that need a slow or absent partition therefore
    /// wait in its window, and do not hold up the other commands of their coordinator.</summary>
    private SendWindow FullestOf(WriteRequest command)
    {
        var fullest = WindowOf(command.First.Stream);
        for (var i = 1; i < command.All?.Length; i++)
        {
            if (WindowOf(command.All[i].Stream) is var other && other.Room < fullest.Room)
                fullest = other;
        }
        return fullest;
    }

    private SendWindow WindowOf(StreamId stream)
    {
        var partition = map.Of(stream);
        ref var window = ref _windows[partition.Value];
        if (window is null)
            Interlocked.CompareExchange(ref window, new SendWindow(partition, timeout, log, scheduler, time), null);
        return window;
    }
}
