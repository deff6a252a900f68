using Daybook.Scheduling;
using Orleans.Runtime.Placement;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Moves a grain to another silo and one from there, and answers questions for both, once in the life of a silo. The runtime compiles the
/// code for that while no partition waits for it: a move of its grain takes a tenth of a second and more when it is the first.
/// </summary>
/// <remarks>No grain goes there and back (<see cref="Stay"/>).</remarks>
internal sealed class MoveRehearsal(IGrainFactory grains, BookSilos silos, SiloPartitions partitions, Scheduler scheduler,
    TimeProvider time)
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(2);

    private readonly Promise<bool> _done = new(scheduler);

    /// <summary>Completes when the silo is ready to take partitions over.</summary>
    public Task Done => _done.Task;

    /// <summary>Does it, unless that was done before or there is no other silo. Never throws, since nothing needs it.</summary>
    public async Task RunAsync(IEnumerable<SiloAddress> active)
    {
        if (_done.IsSettled || active.FirstOrDefault(silo => !silo.Equals(silos.Self)) is not { } other)
            return;
        Task running = RunWithAsync(other);
        await running.WaitAsync(s_longest, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the other one may be dead
        _done.TrySetResult(true);
    }

    /// <summary>Does it with one silo, and throws what Orleans throws.</summary>
    /// <returns>The grain that has left this silo, and the one that has come.</returns>
    public async Task<IRehearsalGrain[]> RunWithAsync(SiloAddress other)
    {
        var moved = await Task.WhenAll(MoveAsync(silos.Self, other), MoveAsync(other, silos.Self)).ConfigureAwait(false);
        partitions.Node.WarmUp();
        return moved;
    }

    private async Task<IRehearsalGrain> MoveAsync(SiloAddress from, SiloAddress to)
    {
        var grain = grains.GetGrain<IRehearsalGrain>(scheduler.NewId().ToString());
        RequestContext.Set(IPlacementDirector.PlacementHintKey, from);
        await grain.GoAsync(to).ConfigureAwait(false);
        var asker = new Asker(EchoAsync, grain.AnswerAsync, scheduler);
        foreach (var letter in await grain.ArriveAsync(grain, [new Letter(1, [1]), Letter.AskingAfter([1, 2])]).ConfigureAwait(false))
            asker.Take(letter);
        return grain;
    }

    private async ValueTask<byte[]> EchoAsync(byte[] question)
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        return question;
    }
}
