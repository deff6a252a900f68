namespace Daybook.Core.Model;

/// <summary>One aggregate that a command names.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Model">How its state folds.</param>
/// <param name="Required">True when the handler's parameter is not nullable: an absent aggregate rejects the command.</param>
internal readonly record struct Target(StreamId Stream, AggregateModel Model, bool Required)
{
    private readonly byte _naming; // a byte fits into the padding, so that the struct does not grow

    /// <summary>True when no command names it: an event belongs to it by a tag.</summary>
    public bool IsTag { get; init; }

    /// <summary>How its key is spelled in the name of its stream.</summary>
    public KeyNaming Naming { get => (KeyNaming)_naming; init => _naming = (byte)value; }

    /// <summary>The text of its key.</summary>
    public ReadOnlySpan<char> Key => Stream.Value.AsSpan(Model.Category.Length + 1);

    /// <summary>The index of a stream among targets; -1 if it is not there.</summary>
    public static int IndexOf(StreamId stream, ReadOnlySpan<Target> targets)
    {
        var index = targets.Length - 1;
        while (index >= 0 && targets[index].Stream != stream)
            index--;
        return index;
    }

    /// <summary>Whether a key of a decision means this aggregate.</summary>
    public bool IsNamedBy(object key) => key is StreamId stream ? stream == Stream : Key.SequenceEqual(KeyText.Of(key, Naming));
}
