using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// The commands that the last owner in this process remembered. While the partition cannot be taken over, they tell a new command from the
/// retry of a recorded one, as long as no other process can have owned the partition since.
/// </summary>
internal sealed class FormerCommands
{
    private volatile Remembered? _commands;
    private volatile ILease? _lease;

    /// <summary>Notes the lease of an attempt to take over. A gap in the epochs means that another process held it in between.</summary>
    public void Leased(ILease lease)
    {
        if (_lease is { } before && lease.Epoch > before.Epoch.Next)
            _commands = null;
        _lease = lease;
    }

    /// <param name="state">That of an ownership that has ended; null when the next one begins.</param>
    public void Keep(PartitionState? state) => _commands = state is null ? null : new Remembered(state.Commands, state.Runs);

    /// <summary>True when it is certain that no command is recorded under an id.</summary>
    public bool IsNew(CommandId id) => _lease is { IsValid: true } && _commands is var (window, runs)
        && window.Find(id) is null && !runs.MayContain(id, CommandIndex.AnyAge);

    private sealed record Remembered(CommandWindow Window, CommandRuns Runs);
}
