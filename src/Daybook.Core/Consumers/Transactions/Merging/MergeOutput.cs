using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>What a merge has delivered and how its position has changed since the last run was taken.</summary>
internal sealed class MergeOutput(TransactionPosition from)
{
    private readonly List<PositionChange> _changes = [];
    private readonly List<MergedUnit> _units = [];
    private readonly List<int> _ends = [];

    /// <summary>The position after the last run that was taken.</summary>
    public TransactionPosition Taken { get; private set; } = from;

    /// <summary>The position after all that has happened.</summary>
    public TransactionPosition Now => Taken.After([.. _changes]);

    public int Units => _units.Count;

    public void Pass(Position record) => _changes.Add(new(PositionChangeKind.Passed, record));

    public void Hold(JournalStep step) => _changes.Add(new(PositionChangeKind.Held, step.Position));

    public void Release(JournalStep step) =>
        _changes.Add(new(PositionChangeKind.Released, step.Position));

    /// <summary>Delivers the records of a command as one unit. Call it after they were passed or released.</summary>
    public void Emit(ReadOnlySpan<JournalStep> parts, bool lacksParts, bool isSplit = false)
    {
        if (MergedUnit.Of(parts, lacksParts) is var unit && unit is { Events.Count: 0, WithCopies: null, LacksEvents: false })
            return;
        _units.Add(isSplit ? unit with { IsSplit = true } : unit);
        _ends.Add(_changes.Count);
    }

    /// <returns>Null if nothing has happened.</returns>
    public MergedRun? Take()
    {
        if (_changes.Count == 0)
            return null;
        var run = new MergedRun(Taken, [.. _changes], [.. _units], [.. _ends]);
        _changes.Clear();
        _units.Clear();
        _ends.Clear();
        Taken = run.After;
        return run;
    }
}
