using Daybook.Scheduling;

namespace Daybook.Postgres.Writing;

/// <summary>
/// A build as a member of shared transactions. After it has made one fail or wait, it writes alone for a while, and for longer each time.
/// </summary>
/// <remarks>It uses the system's clock, because it measures code and statements.</remarks>
internal sealed class SharingBuild(IProjectionTarget target)
{
    private static readonly Backoff s_exclusions = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    private long _excludedUntil;
    private int _faults;

    internal IProjectionTarget Target => target;

    internal bool MayShare => TimeProvider.System.GetTimestamp() >= Volatile.Read(ref _excludedUntil);

    internal void Succeeded() => _faults = 0;

    internal void Exclude()
    {
        var seconds = s_exclusions.After(++_faults).TotalSeconds;
        Volatile.Write(ref _excludedUntil, TimeProvider.System.GetTimestamp() + (long)(seconds * TimeProvider.System.TimestampFrequency));
    }
}
