using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Where the commands of a process enter a cluster (docs/design/routing.md#overload). Load that the cluster cannot take waits here, where
/// it holds no locks and costs the owners nothing, and is shed here.
/// </summary>
/// <param name="map">Finds the partitions of a command.</param>
/// <param name="timeout">How long a caller waits in all.</param>
/// <param name="admission">Bounds the commands that wait.</param>
/// <param name="closing">Ends their waits.</param>
/// <param name="log">Gets those that are shed.</param>
/// <param name="scheduler">Releases them.</param>
/// <param name="time">Measures their waits.</param>
internal sealed class CommandGate(
    PartitionMap map, TimeSpan timeout, AdmissionLimit admission, BookClosing closing, ShedLog log, Scheduler scheduler, TimeProvider time)
{
    private readonly SendWindow?[] _windows = new SendWindow?[map.Count];

    /// <summary>Starts the timeout of a command, and sends it as soon as there is room.</summary>
    /// <param name="command">The command.</param>
    /// <param name="send">Sends it without blocking, and leaves the slot when it is done, even after an error.</param>
    /// <param name="cancellationToken">Withdraws it while it waits.</param>
    public ValueTask<Outcome> SendAsync(
        WriteRequest command, Func<WriteRequest, WindowSlot, ValueTask<Outcome>> send, CancellationToken cancellationToken = default)
    {
        command.StartedAt = Instant.Now(time);
        var window = FullestOf(command, out var others);
        return window.HasRoom
            ? send(command, window.Enter(command.StartedAt).With(others))
            : WaitAndSendAsync(command, window, others, send, cancellationToken);
    }

    private async ValueTask<Outcome> WaitAndSendAsync(
        WriteRequest command, SendWindow window, WindowSlot[]? others, Func<WriteRequest, WindowSlot, ValueTask<Outcome>> send,
        CancellationToken cancellationToken)
    {
        var waiting = new WaitingCommand(command);
        waiting.Enter(admission);
        window.Add(waiting);
        WindowSlot slot;
        using (cancellationToken.CanBeCanceled ? window.WithdrawOn(waiting, cancellationToken) : default)
            slot = await waiting.Task.ConfigureAwait(false);
        if (slot.Window is null)
            throw new OperationCanceledException(cancellationToken);
        try
        {
            return await send(command, slot.With(others)).ConfigureAwait(false);
        }
        finally
        {
            if (waiting.IsBeingReleased) // a caller that blocks here would stop the window
                await scheduler.YieldAsync().ConfigureAwait(false);
        }
    }

    /// <summary>A transaction counts for all its partitions, but waits only for the one with the longest backlog. Those that need a slow or
    /// absent partition therefore wait in its window, and do not hold up the other commands of their coordinator.</summary>
    /// <param name="command">The command.</param>
    /// <param name="others">The slots that it will take in the other windows; null if it has one partition.</param>
    private SendWindow FullestOf(WriteRequest command, out WindowSlot[]? others)
    {
        var (fullest, count) = (WindowOf(command.First.Stream), 0);
        others = null;
        for (var i = 1; i < command.All?.Length; i++)
        {
            var other = WindowOf(command.All[i].Stream);
            if (other == fullest || others.AsSpan(0, count).Contains(new WindowSlot(other)))
                continue;
            if (other.Backlog > fullest.Backlog)
                (fullest, other) = (other, fullest);
            (others ??= new WindowSlot[command.All.Length - i])[count++] = new WindowSlot(other);
        }
        return fullest;
    }

    private SendWindow WindowOf(StreamId stream)
    {
        var partition = map.Of(stream);
        ref var window = ref _windows[partition.Value];
        if (window is null)
            Interlocked.CompareExchange(ref window, new SendWindow(partition, timeout, closing, log, scheduler, time), null);
        return window;
    }
}
