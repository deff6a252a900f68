using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>A state that has lost its streams, because its category has changed.</summary>
/// <param name="Event">An event under the old category that the state takes.</param>
/// <param name="Message">The cause and the remedy.</param>
internal sealed record RenamedState(RecordedEvent Event, string Message);

/// <summary>
/// Finds a state whose class was renamed without keeping its category, so that all its aggregates seem to be new. It is a state that came
/// with a later release, has no streams, and takes the events of a recorded category that no state has any more.
/// </summary>
internal sealed partial class RenamedStates(CheckedBook book, ILogger logger) : IOpeningCheck
{
    private const int Sampled = 16;

    public DaybookException? Refusal { get; private set; }

    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        if (!book.Models.Now.Shapes.IsTrial && await FindAsync(book, cancellationToken).ConfigureAwait(false) is { } renamed)
        {
            LogRenamed(logger, renamed.Message);
            Refusal = new DaybookException(ErrorCode.InvalidArgument, renamed.Message);
        }
        return true;
    }

    public static async Task<RenamedState?> FindAsync(CheckedBook book, CancellationToken cancellationToken)
    {
        var model = book.Models.Now;
        var recorded = model.Shapes.Known.Categories;
        if (book.Models.MayChange)
            return null; // a category may belong to a plugin that is not loaded yet
        foreach (var (category, since) in recorded.ExceptBy(model.Aggregates.Select(each => each.Category), old => old.Key))
        {
            foreach (var state in model.Aggregates.Where(each => recorded.GetValueOrDefault(each.Category, int.MaxValue) > since))
            {
                if (state.Form.Shapes is not var (shape, known) || known.IsAccepted(shape) || state.Knows(typeof(object))
                    || await book.StreamsAsync(state.Category, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false)
                    || await TakenAsync(book, category, state, cancellationToken).ConfigureAwait(false) is not { } taken)
                    continue;
                return new(taken,
                    $"The state '{state.StateType}' has the new category '{state.Category}', but its events are in streams such as " +
                    $"'{taken.Stream}'. If the class was renamed, keep its category with [Aggregate(\"{category}\")]. If it is another " +
                    $"aggregate, call AcceptShape(\"{shape.Name}\", \"{shape.Id}\") on the builder.");
            }
        }
        return null;
    }

    /// <summary>One of the latest events in the first streams of a category that a state has a method for.</summary>
    private static async Task<RecordedEvent?> TakenAsync(
        CheckedBook book, string category, AggregateModel state, CancellationToken cancellationToken)
    {
        await foreach (var stream in book.StreamsAsync(category, cancellationToken).Take(Sampled).ConfigureAwait(false))
        {
            try
            {
                var events = book.Partitions.ReadEventsAsync(stream, null, ReadDirection.Backwards, cancellationToken).Take(Sampled);
                // An event with tags belongs to other aggregates too.
                await foreach (var recorded in events.Where(e => e.Tags is null or [] && state.Codec.IsKnown(e.Type)).ConfigureAwait(false))
                {
                    await state.Codec.Transform.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
                    if (state.Knows(state.Codec.Read(recorded.Type, recorded.Data.Span).GetType()))
                        return recorded;
                }
            }
            catch (Exception e) when (e is not (OperationCanceledException or DaybookException { IsTransient: true }))
            {
                // Events that have expired or cannot be read prove nothing.
            }
        }
        return null;
    }

    [LoggerMessage(1230, LogLevel.Error, "A state type no longer matches its stored streams: {Finding}")]
    private static partial void LogRenamed(ILogger logger, string finding);
}
