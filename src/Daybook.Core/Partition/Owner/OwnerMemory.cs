using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Keeps one ownership within its part of the <see cref="ProcessMemory"/>. The owner adopts a change in its next turn. It gets an
/// extra turn only if it has memory to give back.</summary>
internal sealed class OwnerMemory(ProcessMemory process, PartitionOwner owner, PartitionState state) : IDisposable
{
    /// <summary>Null before the first turn.</summary>
    private Allotment? _adopted;

    /// <summary>Null before the first turn, and if the user has limited the number of states.</summary>
    private StateAllowance? _allowance;

    public void BeginTurn(PartitionMachine machine)
    {
        if (_adopted is null)
            Join(machine);
        if (process.Now is var now && !ReferenceEquals(now, _adopted))
            Adopt(now, machine);
    }

    /// <param name="machine">The machine.</param>
    /// <param name="inputs">How many inputs the turn had.</param>
    public void EndTurn(PartitionMachine machine, int inputs)
    {
        _allowance?.Count(inputs);
        if (machine.ShrinkCache())
            Wake();
    }

    public void Dispose()
    {
        process.Changed -= Changed;
        _allowance?.Dispose();
    }

    private void Join(PartitionMachine machine)
    {
        process.Changed += Changed;
        if (process.Now.Limits.CachedBytes != long.MaxValue)
            machine.CacheWithin(_allowance = process.States.Join(Wake));
    }

    private void Adopt(Allotment now, PartitionMachine machine)
    {
        _adopted = now;
        machine.Resize(now.Limits, now.Shares.CommandWindow);
        owner.Journal.Reader.Fresh.Resize(now.Shares.FreshBytes);
        owner.Index.Appended.Resize(now.Limits.BusyRate, now.Shares.CommandWindow);
        owner.Reads.Folding.Resize(now.Limits.LoadsAtOnce);
    }

    /// <summary>It reads the sizes from another thread. If they are changing, the owner has another turn anyway.</summary>
    private void Changed()
    {
        var (shares, limits) = process.Now;
        var hasTooManyCommands = shares.CommandWindow < state.Commands.Capacity && state.Commands.Count > shares.CommandWindow;
        var hasTooManyHeads = limits.DirtyHeads < state.Streams.Changes.Limit && state.Streams.Changes.Added > limits.DirtyHeads;
        if (hasTooManyCommands || hasTooManyHeads || owner.Journal.Reader.Fresh.Bytes > shares.FreshBytes)
            Wake();
    }

    private void Wake() => owner.Post(new Tick());
}
