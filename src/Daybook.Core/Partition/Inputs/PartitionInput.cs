namespace Daybook.Core.Partition;

/// <summary>
/// Something that a partition has to deal with: a client's request, a message of a transaction, or a notification. The set is
/// closed: what follows from each is decided in <see cref="PartitionMachine"/>.
/// </summary>
internal abstract class PartitionInput
{
    /// <summary>The next one in the list that holds this one.</summary>
    public PartitionInput? Next { get; set; }

    /// <summary>Unlinks the first input of a list; null at its end.</summary>
    public static PartitionInput? Take(ref PartitionInput? list)
    {
        if (list is not { } input)
            return null;
        (list, input.Next) = (input.Next, null);
        return input;
    }
}
