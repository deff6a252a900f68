namespace Daybook;

/// <summary>An object that travels with a <see cref="RecordedEvent"/> inside a process. It does not affect the event's equality.</summary>
internal readonly record struct EventAttachment(object? Value)
{
    public bool Equals(EventAttachment other) => true;

    public override int GetHashCode() => 0;
}
