namespace Daybook.Projections;

/// <summary>How far an ordered build has come. Immutable.</summary>
internal sealed class OrderedCheckpoint : IProjectionCheckpoint
{
    private string? _text;

    /// <summary>Before the first record, whatever text the sink has.</summary>
    public OrderedCheckpoint(int partitions, string text = "")
    {
        Offsets = new JournalOffset[partitions];
        _text = text;
    }

    /// <param name="position">The position of the merge.</param>
    /// <param name="text">Its text in the sink; null if it is not stored yet.</param>
    public OrderedCheckpoint(TransactionPosition position, string? text = null)
    {
        Offsets = new JournalOffset[position.Partitions];
        for (var number = 0; number < Offsets.Length; number++)
        {
            Offsets[number] = position.NextOf(new PartitionId(number));
            Sum = Sum.Plus(Offsets[number].Value);
        }
        (Position, _text) = (position, text);
    }

    /// <summary>Null before the first batch.</summary>
    public TransactionPosition? Position { get; }

    /// <summary>The position as the sink stores it.</summary>
    public string Text => _text ??= $"{Mark}{Position}";

    /// <summary>Null before the first batch, and for a build that <see cref="BuildOrder.IsUnmarked"/>.</summary>
    public OrderMark? Mark { get; init; }

    /// <inheritdoc cref="OrderMark.Parse"/>
    public static OrderedCheckpoint Parse(string text, int partitions) =>
        OrderMark.Parse(text) is (var mark, { } position) ? new(position, text) { Mark = mark } : new(partitions, text);

    public JournalOffset Sum { get; }

    /// <summary>Its offsets by partition. They must not be changed.</summary>
    public JournalOffset[] Offsets { get; }

    public JournalOffset this[PartitionId partition] => Offsets[partition.Value];

    /// <summary>Whether the read model has the whole transaction that a record commits.</summary>
    public bool Covers(Position position) => Mark is { View: ProjectionOrder.ByRecord }
        ? position.Offset < this[position.Partition]
        : position.Offset.Value < 0 || Position?.Covers(position) == true;

    public bool HasReleased(Position position) => position.Offset < (Position?.LowestOf(position.Partition) ?? default);

    /// <summary>Whether it has passed these offsets, one for each partition.</summary>
    public bool Reaches(JournalOffset[] ends)
    {
        for (var number = 0; number < ends.Length; number++)
        {
            if (Offsets[number] < ends[number])
                return false;
        }
        return true;
    }

    /// <summary>The batch that moves a sink from here to a later checkpoint.</summary>
    public AtomicBatch To(OrderedCheckpoint next, Epoch epoch, IReadOnlyList<ProjectedEvent> events, IReadOnlyList<RecordedEvent> skipped)
    {
        var moves = new List<ProjectionBatch>();
        for (var number = 0; number < Offsets.Length; number++)
        {
            if (number == 0 || next.Offsets[number] != Offsets[number])
                moves.Add(new ProjectionBatch(new PartitionId(number), epoch, Offsets[number], next.Offsets[number], []));
        }
        return new(new ProjectionBatch(default(PartitionId), epoch, Sum, next.Sum, events) { Skipped = skipped }, moves, Text, next.Text);
    }
}
