using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>A command's place in a window, from its first attempt until its last has ended. The default value has none.</summary>
internal readonly record struct WindowSlot(SendWindow? Window, int Number = 0, Instant SentAt = default)
{
    /// <summary>Whether the command was sent although the window was full.</summary>
    public bool IsProbe { get; init; }

    private WindowSlot[]? Others { get; init; }

    /// <summary>Takes places in the windows of a transaction's other partitions too, whether they have room or not.</summary>
    public WindowSlot With(WindowSlot[]? others)
    {
        foreach (ref var other in others.AsSpan())
            other = other.Window?.Enter(SentAt) ?? default;
        return this with { Others = others };
    }

    /// <param name="outcome">Null after an error.</param>
    /// <param name="startedAt">When the command's timeout began.</param>
    public void Leave(Outcome? outcome, Instant startedAt)
    {
        var isAnswered = outcome is not (null or Outcome.InDoubt);
        foreach (ref readonly var other in Others.AsSpan())
            other.Window?.Leave(other, isAnswered, startedAt);
        Window?.Leave(this, isAnswered, startedAt);
    }
}
