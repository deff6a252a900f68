using Daybook.Core.Operations;

namespace Daybook.Testing.Releases;

/// <summary>Checks, before you deploy, that your new code can read the events stored in an existing book.</summary>
/// <example>
/// <code>
/// Assert.Empty(await StoredEvents.FoldAsync(book => book.UseEmbedded("copy-of-production").AddHandlersFrom&lt;Transfer&gt;()));
/// </code>
/// </example>
public static class StoredEvents
{
    /// <summary>
    /// Checks that the current code can read every stored event of a book and apply it to its aggregate's state. Returns the failures. Run
    /// it on a copy, because opening a book writes to it.
    /// </summary>
    /// <remarks>
    /// No projection, reaction or plugin runs. It also compares the types of events, results and pending timers with the shapes that the
    /// book has recorded, and records none. Its memory grows with the failures and the pending timers, not with the aggregates.
    /// </remarks>
    /// <param name="configure">What the application registers, and where the book is. Give it a copy: opening a book writes to it.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The events that fail, partition by partition. After the first one of an aggregate its later events are read, but no longer
    /// folded. An aggregate whose first events were truncated is made of its snapshot, as the book makes it. Events of streams without an
    /// aggregate matter only if <paramref name="configure"/> adds a projection or reaction. Then come the timers that would fail, and the
    /// changed types of which no event was found; those have the default stream and version.</returns>
    /// <exception cref="DaybookException">The book cannot be opened.</exception>
    public static Task<IReadOnlyList<StoredEventFailure>> FoldAsync(Action<DaybookBuilder> configure,
        CancellationToken cancellationToken = default) => FoldAsync(configure, progress: null, cancellationToken);

    /// <summary>
    /// Checks that the application can read every stored event of a book and apply it to its aggregate's state, and reports progress.
    /// </summary>
    /// <param name="configure">What the application registers, and where a copy of the book is.</param>
    /// <param name="progress">Receives, now and then, the number of events and aggregates that have been read; null for no reports.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The events that fail.</returns>
    /// <exception cref="DaybookException">The book cannot be opened.</exception>
    public static async Task<IReadOnlyList<StoredEventFailure>> FoldAsync(
        Action<DaybookBuilder> configure, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var builder = new DaybookBuilder();
        configure(builder);
        return await ReleaseCheck.RunAsync(
            builder, (type, stream, version, error) => new StoredEventFailure(type, stream, version, error), progress, cancellationToken)
            .ConfigureAwait(false);
    }
}

/// <summary>A stored event that the application cannot read, or cannot apply to its aggregate's state.</summary>
/// <param name="EventType">The event's stored type name.</param>
/// <param name="Stream">The id of the stream that contains the failing event.</param>
/// <param name="Version">The failing event's version (its sequence number) in its stream.</param>
/// <param name="Error">A message that explains why the event could not be read or applied.</param>
public sealed record StoredEventFailure(string EventType, StreamId Stream, StreamVersion Version, string Error);
