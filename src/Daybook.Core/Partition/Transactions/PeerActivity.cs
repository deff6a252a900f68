using System.Collections;

namespace Daybook.Core.Partition;

/// <summary>Which partitions have sent a message in each of the last two intervals between checks. A late response from one of those is
/// more likely delayed than lost.</summary>
internal sealed class PeerActivity(int partitions)
{
    private BitArray? _current;
    private BitArray? _previous;
    private BitArray? _active;

    public void Heard(PartitionId partition)
    {
        if (partition.Value < partitions)
            (_current ??= new(partitions))[partition.Value] = true;
    }

    /// <summary>Ends an interval.</summary>
    public void Check()
    {
        _active = _current is null ? null : _previous?.And(_current);
        (_previous, _current) = (_current, null);
    }

    public bool IsActive(PartitionId partition) => partition.Value < partitions && _active?[partition.Value] == true;
}
