namespace Daybook.Core.Log;

/// <summary>
/// Notes which new partitions have a record of each recent command. An earlier re-partitioning leaves a record of a command in several
/// partitions, and giving each of those to every heir would multiply them again.
/// </summary>
/// <remarks>Records of one command have the same time, so the merge brings them close together. One that comes much later, such as
/// an outcome that truncation kept, goes to every heir again.</remarks>
internal sealed class PlacedCommands
{
    /// <summary>Two generations take about 4 MB.</summary>
    private const int Generation = 25_000;

    private Dictionary<Key, IReadOnlyList<PartitionId>> _newer = [];
    private Dictionary<Key, IReadOnlyList<PartitionId>> _older = [];

    /// <summary>Returns the heirs that have no record of a command yet. The caller must give them one.</summary>
    public IReadOnlyList<PartitionId> Claim(in RecordedCommand command, IReadOnlyList<PartitionId> heirs)
    {
        if (_newer.Count == Generation)
        {
            (_older, _newer) = (_newer, _older);
            _newer.Clear();
        }
        var key = new Key(command.Id, command.Ticks, command.Fingerprint);
        if (!_newer.TryGetValue(key, out var served) && !_older.TryGetValue(key, out served))
            return _newer[key] = heirs;
        PartitionId[] missing = served == heirs ? [] : [.. heirs.Except(served)];
        _newer[key] = missing.Length == 0 ? served : [.. served, .. missing];
        return missing;
    }

    /// <summary>Different commands may share an id if their first aggregates were in different partitions.</summary>
    private readonly record struct Key(CommandId Id, long Ticks, ulong Fingerprint);
}
