using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// The commands that the last owner in this process remembered. While the partition cannot be taken over, they tell a new command from the
/// retry of a recorded one, as long as no other process can have owned the partition since.
/// </summary>
internal sealed class FormerCommands(PartitionId partition, PartitionServices services)
{
    private volatile Remembered? _commands;
    private volatile ILease? _lease;
    private PartitionIds? _ids;

    /// <summary>Notes the lease of an attempt to take over. A gap in the epochs means that another process held it in between.</summary>
    public void Leased(ILease lease)
    {
        if (_lease is { } before && lease.Epoch > before.Epoch.Next)
            _commands = null;
        _lease = lease;
    }

    /// <summary>Puts the ids of a new ownership into the <see cref="IdDirectory"/>, and forgets those of the last one.</summary>
    public PartitionIds? Replace(PartitionState state, ILease lease)
    {
        var ids = services.Ids is { } directory ? new PartitionIds(directory, partition, lease, state) : null;
        Forget();
        return _ids = ids;
    }

    /// <summary>Keeps the commands of an ownership that has ended. In a spread book, another process may be the next owner.</summary>
    public void Keep(PartitionState state)
    {
        if (!services.Ownership.IsWhole)
            Forget();
        _commands = new Remembered(state.Commands, state.Runs);
    }

    public void Forget()
    {
        _commands = null;
        Interlocked.Exchange(ref _ids, null)?.Leave();
    }

    /// <summary>True when it is certain that no command is recorded under an id.</summary>
    public bool IsNew(CommandId id) => _lease is { IsValid: true } && _commands is var (window, runs)
        && window.Find(id) is null && !runs.MayContain(id, CommandIndex.AnyAge);

    private sealed record Remembered(CommandWindow Window, CommandRuns Runs);
}
