namespace Daybook.Projections;

/// <summary>How far a read model has come, on one partition or on all. Immutable.</summary>
internal interface IProjectionCheckpoint
{
    /// <summary>The sum of its offsets. It never falls while a runner makes progress.</summary>
    JournalOffset Sum { get; }

    /// <summary>The first record that was not passed, on a partition that the runner reads.</summary>
    JournalOffset this[PartitionId partition] { get; }

    /// <summary>Whether the read model has the events of a record.</summary>
    bool Covers(Position position);

    /// <summary>Whether the runner can start again without a record and all before it.</summary>
    bool HasReleased(Position position) => Covers(position);
}

/// <summary>The checkpoint of a runner on one partition.</summary>
/// <param name="Sum">The first record that was not passed.</param>
internal sealed record OffsetCheckpoint(JournalOffset Sum) : IProjectionCheckpoint
{
    public JournalOffset this[PartitionId partition] => Sum;

    public bool Covers(Position position) => position.Offset < Sum;
}
