using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>
/// Cached states that a decision has been folded into, until it is recorded. A state without a stored form cannot be copied first, so the
/// fold may have changed it. If it is still spent when its stream is released, it is folded from the journal again.
/// </summary>
/// <remarks>Partitions of one process share such states, so any thread may call it.</remarks>
internal sealed class SpentStates(AggregateModel model)
{
    private readonly ConditionalWeakTable<object, object?> _all = [];

    public void Add(object? kept)
    {
        if (!model.Form.IsCopiedToFold(kept))
            _all.AddOrUpdate(kept!, null);
    }

    /// <returns>Whether it was spent.</returns>
    public bool Remove(object? kept) => !model.Form.IsCopiedToFold(kept) && _all.Remove(kept!);
}
