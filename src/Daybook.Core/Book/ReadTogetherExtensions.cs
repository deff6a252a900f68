using System.Collections;

namespace Daybook;

/// <summary>Typed overloads of <see cref="IDaybook.ReadTogetherAsync"/>, which reads a consistent snapshot of several aggregates.</summary>
public static class ReadTogetherExtensions
{
    /// <summary>Reads a consistent snapshot of two aggregates.</summary>
    /// <param name="book">The book.</param>
    /// <param name="first">The key of the first aggregate.</param>
    /// <param name="second">The key of the second.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <example>
    /// <code>
    /// var (alice, bob) = await book.ReadTogetherAsync&lt;Account, Account&gt;("alice", "bob");
    /// </code>
    /// </example>
    public static async ValueTask<(Aggregate<TFirst> First, Aggregate<TSecond> Second)> ReadTogetherAsync<TFirst, TSecond>(
        this IDaybook book, object first, object second, CancellationToken cancellationToken = default)
        where TFirst : class
        where TSecond : class
    {
        ArgumentNullException.ThrowIfNull(book);
        var read = await book.ReadTogetherAsync([(typeof(TFirst), first), (typeof(TSecond), second)], cancellationToken)
            .ConfigureAwait(false);
        return (As<TFirst>(read[0]), As<TSecond>(read[1]));
    }

    /// <summary>Reads a consistent snapshot of three aggregates.</summary>
    /// <param name="book">The book.</param>
    /// <param name="first">The key of the first aggregate.</param>
    /// <param name="second">The key of the second.</param>
    /// <param name="third">The key of the third.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static async ValueTask<(Aggregate<TFirst> First, Aggregate<TSecond> Second, Aggregate<TThird> Third)>
        ReadTogetherAsync<TFirst, TSecond, TThird>(
            this IDaybook book, object first, object second, object third, CancellationToken cancellationToken = default)
        where TFirst : class
        where TSecond : class
        where TThird : class
    {
        ArgumentNullException.ThrowIfNull(book);
        var read = await book
            .ReadTogetherAsync([(typeof(TFirst), first), (typeof(TSecond), second), (typeof(TThird), third)], cancellationToken)
            .ConfigureAwait(false);
        return (As<TFirst>(read[0]), As<TSecond>(read[1]), As<TThird>(read[2]));
    }

    /// <summary>Reads a consistent snapshot of several aggregates of one type.</summary>
    /// <param name="book">The book.</param>
    /// <param name="keys">Their keys. A key may be repeated.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>One result for each key, in the same order.</returns>
    public static async ValueTask<IReadOnlyList<Aggregate<TState>>> ReadTogetherAsync<TState>(
        this IDaybook book, IEnumerable<object> keys, CancellationToken cancellationToken = default)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(keys);
        var read = await book.ReadTogetherAsync([.. keys.Select(static key => (typeof(TState), key))], cancellationToken)
            .ConfigureAwait(false);
        return [.. read.Select(As<TState>)];
    }

    /// <summary>Reads a consistent snapshot of several aggregates whose keys are of a value type, such as <see cref="Guid"/>.</summary>
    /// <param name="book">The book.</param>
    /// <param name="keys">Their keys. A key may be repeated.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>One result for each key, in the same order.</returns>
    public static ValueTask<IReadOnlyList<Aggregate<TState>>> ReadTogetherAsync<TState>(
        this IDaybook book, IEnumerable keys, CancellationToken cancellationToken = default)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(keys);
        return keys is string key
            ? throw new ArgumentException($"'{key}' is one key. Pass a list of keys, or call {nameof(book.ReadAsync)}.", nameof(keys))
            : book.ReadTogetherAsync<TState>(keys.Cast<object>(), cancellationToken);
    }

    internal static Aggregate<TState> As<TState>(Aggregate<object> read)
        where TState : class => new(read.Stream, read.Version, (TState?)read.State);
}
