using System.ComponentModel;
using Daybook.Core.Features;

namespace Daybook.Generated;

/// <summary>A tag of an event type (<see cref="TagAttribute"/>). For generated code.</summary>
/// <typeparam name="TEvent">The event type.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModelTag<TEvent>
    where TEvent : notnull
{
    /// <summary>Describes a tag.</summary>
    /// <param name="category">The category of the aggregate.</param>
    /// <param name="key">Reads the aggregate's key from the event.</param>
    /// <param name="isRequired">Whether an event without the key is refused.</param>
    public ModelTag(string category, ModelKey<TEvent> key, bool isRequired)
    {
        ArgumentNullException.ThrowIfNull(key);
        Declared = new(category, key.Properties,
            aggregate => TagReader.Of(aggregate, key.Properties, key.SlotFor(aggregate, isRequired)));
    }

    private ModelTag(DeclaredTag declared) => Declared = declared;

    internal DeclaredTag Declared { get; }

    /// <summary>
    /// Returns a copy for a tag that is declared in a base type or on a constructor. If it cannot be used, the book opens with a warning.
    /// </summary>
    public ModelTag<TEvent> Indirect() => new(Declared with { IsIndirect = true });
}

/// <summary>A unique property of a state type (<see cref="UniqueAttribute"/>). For generated code.</summary>
/// <typeparam name="TState">The state type.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModelUnique<TState>
{
    /// <summary>Describes the property.</summary>
    /// <param name="property">Its name.</param>
    /// <param name="mark">What it is marked with.</param>
    /// <param name="key">Reads its value.</param>
    public ModelUnique(string property, UniqueAttribute mark, ModelKey<TState> key)
    {
        ArgumentNullException.ThrowIfNull(key);
        Declared = UniqueProperty.Of(property, mark, values => key.SlotFor(values, false));
    }

    internal ModelUnique(UniqueProperty declared) => Declared = declared;

    internal UniqueProperty Declared { get; }

    /// <summary>Returns this unique property for a base type of the state.</summary>
    public ModelUnique<TBase> Of<TBase>() => new(Declared);
}
