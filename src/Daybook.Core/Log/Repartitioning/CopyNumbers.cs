namespace Daybook.Core.Log;

/// <summary>Numbers the records that a repartitioning places. Each <see cref="CommandPart"/> gets its own number, so that the order by
/// record equals the order by command.</summary>
/// <param name="to">The new journals.</param>
internal sealed class CopyNumbers(TargetJournal[] to)
{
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
        Next();
    }

    /// <summary>Begins a part of the current command.</summary>
    public void NextIn(TargetJournal journal)
    {
        _now = _now.Plus(1);
        journal.Number = _now;
    }

    /// <summary>Begins another command.</summary>
    public void Next()
    {
        _now = _now.Plus(1);
        foreach (var journal in to)
            journal.Number = _now;
    }
}
