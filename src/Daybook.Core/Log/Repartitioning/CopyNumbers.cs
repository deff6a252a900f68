namespace Daybook.Core.Log;

/// <summary>Numbers the commands that a repartitioning places. All records of one command get the same number.</summary>
/// <param name="to">The new journals.</param>
internal sealed class CopyNumbers(TargetJournal[] to)
{
    private SequenceNumber _copied;
    private (SequenceNumber Number, int Partition) _last;
    private SequenceNumber _now = SequenceNumber.First;

    /// <summary>Whether a command has come to light after a later one was placed.</summary>
    public bool HasMissedCommand { get; private set; }

    /// <summary>Call it before the record at a journal's cursor is placed.</summary>
    public void Begin(SourceJournal from)
    {
        var (number, partition) = (from.Rest[0].Number, from.Partition.Value);
        if (number.IsStored && from.Rest[0].Read() is { IsAccepted: true, IsOrdered: true })
        {
            HasMissedCommand |= number < _last.Number || (number == _last.Number && partition < _last.Partition);
            _last = (number, partition);
        }
        if (!number.IsStored || number != _copied)
            Next();
        _copied = from.MayHaveCopies ? number : default;
    }

    /// <summary>Begins another command.</summary>
    public void Next()
    {
        _now = _now.Plus(1);
        foreach (var journal in to)
            journal.Number = _now;
    }
}
