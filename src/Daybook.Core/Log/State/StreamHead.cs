using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// What a partition must know to continue a stream: its version, and where its last events and its last snapshot are. Everything else is
/// in <see cref="Hot"/> while the stream is in use.
/// </summary>
/// <param name="name">The stream.</param>
/// <param name="changes">Is told when it advances.</param>
internal sealed class StreamHead(string name, HeadChanges? changes = null)
{
    private long _version;
    private long _time;
    private StrongBox<StreamTimes>? _times; // null while they follow from the last event, as they do for most streams

    public string Name { get; } = name;

    /// <summary>False while the <see cref="HeadIndex"/> may know more of the stream. It can be locked meanwhile, but not used.</summary>
    public bool IsResolved { get; set; } = true;

    /// <summary>How many events the stream has, those in flight included.</summary>
    public long Version
    {
        get => IsResolved ? _version : throw Unresolved();
        set => (_version, _time, _times) = (value, 0, null);
    }

    /// <summary>The record that holds the event of that version.</summary>
    public Location Last { get; set; }

    /// <summary>The newest snapshot record.</summary>
    public Location Snapshot { get; private set; }

    /// <summary>The version that snapshot folds; 0 when there is none.</summary>
    public long SnapshotVersion { get; private set; }

    /// <summary>The number of its last change in the <see cref="HeadChanges"/>; 0 for none.</summary>
    public long Change { get; set; }

    /// <summary>What is known while the stream is in use; null when idle.</summary>
    public HotStream? Hot { get; set; }

    /// <summary>Whether somebody holds the stream's lock or waits for it.</summary>
    public bool IsLocked => Hot is { IsLocked: true };

    /// <summary>Whether it is known to have no events.</summary>
    public bool IsEmpty => _version == 0 && IsResolved;

    /// <summary>What it knows so far.</summary>
    public StoredHead Stored => new(_version, Last, _time, SnapshotVersion, Snapshot) { IsComplete = IsResolved, Times = Times };

    /// <summary>Set it after the version and the time of the last event.</summary>
    private StreamTimes Times
    {
        get => _times?.Value ?? default(StreamTimes).With(_time, _version);
        set
        {
            var needed = IsResolved && value.Undated == 0 ? value with { Earliest = value.Latest } : value;
            if (needed == default(StreamTimes).With(_time, _version))
                _times = null;
            else
                (_times ??= new()).Value = needed;
        }
    }

    public StreamView ViewWith(object? state) => new(Version, Last, Snapshot, SnapshotVersion, state) { Times = Times };

    /// <summary>Notes a record with later events; does nothing for an earlier one.</summary>
    /// <param name="version">The version of the last of them.</param>
    /// <param name="at">The record.</param>
    /// <param name="time">Their time in UTC ticks; 0 if it is not at hand.</param>
    public void Advance(long version, Location at, long time = 0)
    {
        if (version <= _version)
            return;
        if (_times is null && IsResolved && _time > 0 && time >= _time)
            (_version, Last, _time) = (version, at, time);
        else
            (_version, Last, _time, Times) = (version, at, time, Times.With(time, version));
        changes?.Add(this, version, at);
    }

    public void NoteSnapshot(long version, Location at)
    {
        (SnapshotVersion, Snapshot) = (version, at);
        changes?.Add(this, milestone: changes.Limit == 0 || Times.Undated > 0 || version < _version ? null
            : new Milestone(Times.Latest, version, version == _version ? Last : Location.None, at) { IsPartial = !IsResolved });
    }

    /// <summary>Gives the index the times and milestones that it has lacked.</summary>
    public void Adopt(StreamSurvey survey)
    {
        if (changes is not { Limit: > 0 } || Times.Undated != survey.Undated)
            return;
        Times = (Times with { Undated = 0 }).After(survey.Early);
        changes.Add(this);
        foreach (var milestone in survey.Milestones)
            changes.Add(this, milestone: milestone);
    }

    /// <summary>Completes it with what the index has.</summary>
    public void Resolve(in StoredHead found)
    {
        var whole = Stored.Over(found);
        (_version, Last, _time, SnapshotVersion, Snapshot) = whole;
        (IsResolved, Times) = (true, whole.Times);
    }

    private InvalidOperationException Unresolved() => new($"The head of stream '{Name}' was not looked up.");
}
