namespace Daybook;

/// <summary>Orders the events of one command as they were emitted. Not every way of reading keeps it, so all are equal.</summary>
/// <param name="Value">The stored rank, or else the event's index in its record. Copies of an event may share one.</param>
/// <param name="IsStored">Whether the record has ranks. Only those can be compared across records.</param>
internal readonly record struct EventRank(int Value, bool IsStored)
{
    public bool Equals(EventRank other) => true;

    public override int GetHashCode() => 0;
}
