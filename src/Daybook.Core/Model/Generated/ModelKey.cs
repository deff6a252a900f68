using System.ComponentModel;
using Daybook.Core.Model;

namespace Daybook.Generated;

/// <summary>Reads an aggregate's key from one or more properties of a command or event. For generated code.</summary>
/// <typeparam name="TOwner">The command, event or state that has the properties.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModelKey<TOwner>
{
    internal ModelKey(Func<AggregateModel, bool, KeyedSlot<TOwner>> slotFor) => SlotFor = slotFor;

    /// <summary>Makes what reads the key, given the aggregate, and whether it must be there.</summary>
    internal Func<AggregateModel, bool, KeyedSlot<TOwner>> SlotFor { get; }

    /// <summary>By how many properties it names one aggregate.</summary>
    internal int Properties { get; init; } = 1;
}

/// <summary>Factory methods for <see cref="ModelKey{TOwner}"/>. For generated code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ModelKey
{
    /// <summary>Creates a key from one property.</summary>
    /// <param name="property">The property's name.</param>
    /// <param name="read">The property's getter.</param>
    public static ModelKey<TOwner> Of<TOwner, TKey>(string property, Func<TOwner, TKey?> read) =>
        new((aggregate, isRequired) => KeyedSlot<TOwner>.Single(property, read, aggregate, isRequired));

    /// <summary>Creates a composite key from several properties.</summary>
    public static ModelKey<TOwner> Joined<TOwner>(params ModelKey<TOwner>[] parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        return new((aggregate, isRequired) =>
            KeyedSlot<TOwner>.Joined(Array.ConvertAll(parts, part => part.SlotFor(aggregate, isRequired)), aggregate,
                isRequired)) { Properties = parts.Length };
    }

    /// <summary>Creates a list of keys from a collection property.</summary>
    /// <typeparam name="TOwner">The command or event that has it.</typeparam>
    /// <typeparam name="TKey">The type of a key.</typeparam>
    /// <typeparam name="TState">The state that the handler gets for each.</typeparam>
    /// <param name="property">The property's name.</param>
    /// <param name="read">The property's getter.</param>
    /// <param name="isOptional">Whether null is treated as an empty list.</param>
    public static ModelKey<TOwner> List<TOwner, TKey, TState>(string property, Func<TOwner, IEnumerable<TKey>?> read, bool isOptional)
        where TKey : notnull
        where TState : class =>
        new((aggregate, isRequired) => KeyedSlot<TOwner>.Many<TKey, TState>(property, read, isOptional, aggregate, isRequired));
}
