using System.Collections;

namespace Daybook;

/// <summary>Extension methods that read the state that aggregates had at a given time in the past.</summary>
public static class AsOfExtensions
{
    /// <summary>Reads the state that an aggregate had at a given time.</summary>
    /// <remarks>Events are applied up to, but not including, the first one that is dated later.</remarks>
    /// <param name="book">The book.</param>
    /// <param name="key">The aggregate's key.</param>
    /// <param name="time">The time. For a date, use <see cref="AsOfTime.EndOfDay"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Version 0 and no state if the aggregate did not exist yet.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the state needs events that were deleted.</exception>
    public static async ValueTask<Aggregate<TState>> ReadAsOfAsync<TState>(
        this IDaybook book, object key, DateTimeOffset time, CancellationToken cancellationToken = default)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(book);
        var read = await book.ReadTogetherAsOfAsync([(typeof(TState), key)], time, cancellationToken).ConfigureAwait(false);
        return ReadTogetherExtensions.As<TState>(read[0]);
    }

    /// <summary>
    /// Reads the states that two aggregates had at a given time. A transaction that changed both is visible in both or in neither.
    /// </summary>
    /// <param name="book">The book.</param>
    /// <param name="first">The key of the first aggregate.</param>
    /// <param name="second">The key of the second.</param>
    /// <param name="time">The time.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static async ValueTask<(Aggregate<TFirst> First, Aggregate<TSecond> Second)> ReadTogetherAsOfAsync<TFirst, TSecond>(
        this IDaybook book, object first, object second, DateTimeOffset time, CancellationToken cancellationToken = default)
        where TFirst : class
        where TSecond : class
    {
        ArgumentNullException.ThrowIfNull(book);
        var read = await book.ReadTogetherAsOfAsync([(typeof(TFirst), first), (typeof(TSecond), second)], time, cancellationToken)
            .ConfigureAwait(false);
        return (ReadTogetherExtensions.As<TFirst>(read[0]), ReadTogetherExtensions.As<TSecond>(read[1]));
    }

    /// <summary>
    /// Reads a consistent snapshot of several aggregates of one type, as they were at a given time. It includes each transaction completely
    /// or not at all.
    /// </summary>
    /// <param name="book">The book.</param>
    /// <param name="keys">Their keys. A key may be repeated.</param>
    /// <param name="time">The time.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>One result for each key, in the same order.</returns>
    public static async ValueTask<IReadOnlyList<Aggregate<TState>>> ReadTogetherAsOfAsync<TState>(
        this IDaybook book, IEnumerable<object> keys, DateTimeOffset time, CancellationToken cancellationToken = default)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(keys);
        var read = await book.ReadTogetherAsOfAsync([.. keys.Select(static key => (typeof(TState), key))], time, cancellationToken)
            .ConfigureAwait(false);
        return [.. read.Select(ReadTogetherExtensions.As<TState>)];
    }

    /// <summary>
    /// Reads the states that several aggregates of one type had at a given time. This overload accepts collections of value-type keys, such
    /// as <c>Guid[]</c>.
    /// </summary>
    /// <param name="book">The book.</param>
    /// <param name="keys">Their keys. A key may be repeated.</param>
    /// <param name="time">The time.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>One result for each key, in the same order.</returns>
    public static ValueTask<IReadOnlyList<Aggregate<TState>>> ReadTogetherAsOfAsync<TState>(
        this IDaybook book, IEnumerable keys, DateTimeOffset time, CancellationToken cancellationToken = default)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(keys);
        return keys is string key
            ? throw new ArgumentException($"'{key}' is one key. Pass a list of keys, or call {nameof(ReadAsOfAsync)}.", nameof(keys))
            : book.ReadTogetherAsOfAsync<TState>(keys.Cast<object>(), time, cancellationToken);
    }
}
