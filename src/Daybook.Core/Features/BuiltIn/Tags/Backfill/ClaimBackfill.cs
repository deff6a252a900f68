using System.Collections.ObjectModel;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Gives the unique values of one category their claims. A slice of its aggregates is in memory at a time.</summary>
internal sealed class ClaimBackfill(CheckedBook book, BookModel model, AggregateModel aggregate, ConflictTally conflicts)
{
    private readonly ClaimWriter _writer = new(book, model, aggregate);

    /// <summary>How many aggregates share the passes over the journals.</summary>
    public int SliceStreams { get; init; } = 65_536;

    /// <summary>After how many aggregates the progress is reported.</summary>
    public int StepStreams { get; init; } = 1024;

    public long Claimed => _writer.Claimed;

    public ConflictTally Conflicts => conflicts;

    /// <summary>Backfills all categories from the start, whatever the book has recorded.</summary>
    public static async Task<UniqueBackfill> RunAllAsync(CheckedBook book, CancellationToken cancellationToken)
    {
        var (model, conflicts, claimed) = (book.Models.Now, new ConflictTally(int.MaxValue), 0L);
        foreach (var aggregate in model.Aggregates.Where(aggregate => aggregate.Unique is not null))
        {
            var backfill = new ClaimBackfill(book, model, aggregate, conflicts);
            await backfill.RunAsync(BackfillPlace.Start, static _ => Task.CompletedTask, cancellationToken).ConfigureAwait(false);
            await UniqueProtection.CompleteAsync(book, model, aggregate, cancellationToken).ConfigureAwait(false);
            claimed += backfill.Claimed;
        }
        UniqueConflict[] ordered = [.. conflicts.Kept.OrderBy(conflict => conflict.Aggregate)];
        ConflictTally.Report(book, ordered.Length, ordered.FirstOrDefault());
        return new UniqueBackfill(int.CreateSaturating(claimed), ordered);
    }

    /// <param name="start">Where to begin.</param>
    /// <param name="reached">Receives a place from which another run could continue.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async Task RunAsync(BackfillPlace start, Func<BackfillPlace, Task> reached, CancellationToken cancellationToken)
    {
        var progress = book.NewMeter($"The backfill of unique values in '{aggregate.Category}'", "aggregates");
        await foreach (var slice in ListAsync(start, cancellationToken).Chunk(SliceStreams).ConfigureAwait(false))
        {
            var surveyed = await new ClaimSurvey(book, aggregate).RunAsync(slice, cancellationToken).ConfigureAwait(false);
            foreach (var step in slice.Chunk(StepStreams))
            {
                (await _writer.FillAsync(step.Select(each => each.Stream), surveyed, cancellationToken).ConfigureAwait(false))
                    .ForEach(conflicts.Add);
                progress.Add(step.Length);
                if (step.Length == StepStreams)
                    await reached(step[^1].Reached).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Backfills single aggregates.</summary>
    public async Task FillAsync(IEnumerable<StreamId> streams, CancellationToken cancellationToken) =>
        (await _writer.FillAsync(streams, ReadOnlyDictionary<StreamId, string?[]>.Empty, cancellationToken).ConfigureAwait(false))
            .ForEach(conflicts.Add);

    private IAsyncEnumerable<ListedStream> ListAsync(BackfillPlace start, CancellationToken cancellationToken) =>
        book.All.Skip(start.Partition)
            .Select(partition => partition.Value == start.Partition ? start : new BackfillPlace(partition.Value, ""))
            .ToAsyncEnumerable()
            .SelectMany(place => BackfillListing.ReadAsync(book.Partitions, aggregate.Category, place, cancellationToken))
            .Where(each => model.AggregateOf(each.Stream) == aggregate);
}
