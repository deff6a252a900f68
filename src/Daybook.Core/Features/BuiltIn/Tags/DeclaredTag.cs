using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>A tag as it stands on an event type (<see cref="TagAttribute"/>).</summary>
/// <param name="Category">The category of the aggregate.</param>
/// <param name="Properties">How many properties make the key.</param>
/// <param name="ReaderFor">Makes what reads it, given the aggregate of that category.</param>
internal sealed record DeclaredTag(string Category, int Properties, Func<AggregateModel, TagReader> ReaderFor)
{
    /// <summary>Whether its mark is not direct (<see cref="PropertyMarks"/>), so that a mistake in it is only a warning.</summary>
    public bool IsIndirect { get; init; }

    public static DaybookException Wrong(Type type, string what) =>
        new(ErrorCode.InvalidArgument, $"The event type '{type}' has an invalid tag: {what}.");
}
