namespace Daybook.Core.Log;

/// <summary>What a journal's next owner must number above. An owner gives readers no bound beyond it.</summary>
/// <param name="Era">The era of the number.</param>
/// <param name="Ticks">Its ticks. A sole owner reserves its whole era.</param>
/// <param name="Holder">The epoch of the sole owner's lease of the book; 0 for any other writer.</param>
internal sealed record SequenceCeiling(int Era, long Ticks, long Holder = 0)
{
    internal SequenceNumber Number => new(Era, Ticks);

    /// <summary>A ceiling that is at least a number; null if there is no ceiling and no stored number.</summary>
    public static SequenceCeiling? Covering(SequenceCeiling? ceiling, SequenceNumber number) =>
        !number.IsStored || ceiling?.Number >= number ? ceiling : new(number.Era, number.Ticks);
}

/// <summary>A promise about a journal: every record from an offset on has a greater number.</summary>
/// <param name="End">The offset. The records before it are durable.</param>
/// <param name="Through">The number.</param>
internal readonly record struct SequenceBound(JournalOffset End, SequenceNumber Through)
{
    /// <summary>For a journal that a reader does not wait for.</summary>
    public static SequenceBound None => new(default, SequenceNumber.MaxValue);
}
