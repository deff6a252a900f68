using Daybook.Core.Features;
using Daybook.Core.Log;

namespace Daybook.Core.Operations;

/// <summary>Finds out whether the code of a release can read an existing book.</summary>
internal static class ReleaseCheck
{
    /// <param name="builder">The application's registrations, and a copy of the book.</param>
    /// <param name="failure">Makes the caller's report from an event's type, stream and version, and the reason.</param>
    /// <param name="progress">See <see cref="StoredFold.Progress"/>.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">The book cannot be opened.</exception>
    public static async Task<List<T>> RunAsync<T>(
        DaybookBuilder builder, Func<string, StreamId, StreamVersion, string, T> failure, IProgress<long>? progress,
        CancellationToken cancellationToken)
    {
        var isProjected = builder.Projections.Classes.Any(type => !type.IsAssignableTo(typeof(ITakesAnyEvent)));
        builder.Register(model => model.IsTrial = true);
        var book = await builder.WithoutProjections().AllowMissingSubjectKeys().OpenAsync(cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        await using var closing = book.ConfigureAwait(false);
        var failures = await FindAsync(book, isProjected, progress, cancellationToken).ConfigureAwait(false);
        return failures.ConvertAll(found => failure(found.EventType, found.Stream, found.Version, found.Error));
    }

    private static async Task<List<ReleaseFailure>> FindAsync(
        Book book, bool isProjected, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        var check = new ShapeCheck(book.Storage.Value!, book.Model.Shapes)
        {
            Streams = new(book.Storage.Value!, book.Scheduler),
            IsSpread = true, // only a book that has had several owners has anything to compare with
        };
        var (plan, records) = await check.CompareAsync(cancellationToken).ConfigureAwait(false);
        var keys = await check.CompareKeysAsync(records, cancellationToken).ConfigureAwait(false);
        var (shapes, timers) = (new StoredShapes(book.Model, plan), new StoredTimers(book.Model));
        var fold = new StoredFold(book.Model, isProjected, shapes.ErrorOf) { Progress = progress };
        await timers.AddCarriedAsync(book.Storage.Value!, cancellationToken).ConfigureAwait(false);
        await foreach (var recorded in book.StoredEventsAsync(cancellationToken).ConfigureAwait(false))
        {
            fold.Add(recorded);
            timers.Add(recorded);
        }
        var lacksEvents = await book.Storage.Value!.ReadJournalsAsync(cancellationToken)
            .AnyAsync((journal, token) => journal.LacksEventsAsync(token), cancellationToken).ConfigureAwait(false);
        await fold.ReadRestAsync(book.Client.Partitions, lacksEvents, cancellationToken).ConfigureAwait(false);
        var unique = await UniqueFailuresAsync(book, cancellationToken).ConfigureAwait(false);
        var unsendable = await timers.FailuresAsync(cancellationToken).ConfigureAwait(false);
        List<ReleaseFailure> failures = [.. fold.Failures, .. unsendable, .. shapes.WithoutEvents, .. unique];
        var renames = new RenamedStates(book.Model, check.Streams, _ => !book.Client.Models.MayChange);
        if (await renames.FindAsync(cancellationToken).ConfigureAwait(false) is var (taken, message))
            failures.Add(new(taken.Type, taken.Stream, taken.Version, message));
        failures.AddRange(keys.Refusals.Select(each => new ReleaseFailure(each.Name, default, default, each.Message)));
        return failures;
    }

    /// <summary>The last event of each aggregate that breaks a <see cref="UniqueAttribute"/>. The fold reports unreadable ones.</summary>
    private static async Task<List<ReleaseFailure>> UniqueFailuresAsync(Book book, CancellationToken cancellationToken)
    {
        var failures = new List<ReleaseFailure>();
        var backfill = await book.Admin.BackfillUniqueValuesAsync(cancellationToken).ConfigureAwait(false);
        foreach (var conflict in backfill.Conflicts.Where(conflict => conflict.Kind != UniqueConflictKind.Unreadable))
        {
            var last = await book.Streams.ReadAsync(conflict.Aggregate, null, ReadDirection.Backwards, cancellationToken).UntilTruncated()
                .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
            failures.Add(new(last?.Type ?? "", conflict.Aggregate, last?.Version ?? default, conflict.Message));
        }
        return failures;
    }
}

/// <summary>A stored event that a release cannot read or fold, and why.</summary>
internal sealed record ReleaseFailure(string EventType, StreamId Stream, StreamVersion Version, string Error);

/// <summary>Marks a projection that needs no registered event types.</summary>
internal interface ITakesAnyEvent;
