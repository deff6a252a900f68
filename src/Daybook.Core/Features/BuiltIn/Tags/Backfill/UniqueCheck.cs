using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Backfills the claims of the categories whose unique properties have changed, and continues a backfill that was interrupted. In the
/// other categories it reads only the aggregates that had conflicts.
/// </summary>
internal sealed partial class UniqueCheck(CheckedBook book, ILogger logger) : IOpeningCheck
{
    private const int MostLogged = 20;
    private const int MostKept = 500;

    /// <summary>For the names of conflicting aggregates. JSON may take six bytes for a character, and a record has 64 KiB.</summary>
    private const int ListedCharacters = 6000;

    /// <summary>Identifies the code that determines the unique values of a model; null if it has none. A model whose commands wait for a
    /// backfill is always checked.</summary>
    public string? InputOf(BookModel model) =>
        model.Aggregates.Any(aggregate => aggregate.Unique?.Rules.Any(rule => rule.IsBackfilling) == true) ? $"{book.Scheduler.NewId()}"
        : UniqueCode.RulesOf(model) is { Count: > 0 } rules ? string.Join(' ', rules.Values.SelectMany(hashes => hashes))
        : null;

    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        var model = book.Models.Now;
        var record = new BackfillRecord(await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false), model);
        var categories = await record.BeginAsync(book.Scheduler.NewId, cancellationToken).ConfigureAwait(false);
        var (backfills, characters) = (new List<ClaimBackfill>(), ListedCharacters / Math.Max(1, categories.Count));
        foreach (var aggregate in model.Aggregates)
        {
            if (categories.GetValueOrDefault(aggregate.Category) is { } progress and not { Next: null, Conflicting: [] })
                backfills.Add(await ContinueAsync(record, model, aggregate, progress, characters, cancellationToken).ConfigureAwait(false));
            if (aggregate.Unique is not null)
                await UniqueProtection.CompleteAsync(book, model, aggregate, cancellationToken).ConfigureAwait(false);
        }
        Report(backfills);
        return true;
    }

    private async Task<ClaimBackfill> ContinueAsync(
        BackfillRecord record, BookModel model, AggregateModel aggregate, CategoryBackfill progress, int characters,
        CancellationToken cancellationToken)
    {
        var backfill = new ClaimBackfill(book, model, aggregate, new ConflictTally(MostKept));
        await backfill.FillAsync(progress.Conflicting.Select(name => new StreamId(name)), cancellationToken).ConfigureAwait(false);
        if (progress.Unlisted > 0 && backfill.Conflicts.Kept.DistinctBy(each => each.Aggregate).Count() < progress.Conflicting.Length)
        {
            // Some conflicts were resolved, so the unlisted ones may be too.
            var again = CategoryBackfill.Begin(book.Scheduler.NewId(), progress.Rules);
            await record.SaveAsync(aggregate.Category, progress.Run, again, cancellationToken).ConfigureAwait(false);
            return await ContinueAsync(record, model, aggregate, again, characters, cancellationToken).ConfigureAwait(false);
        }
        backfill.Conflicts.AddUnlisted(progress.Unlisted);
        if (progress.Next is { } from)
        {
            await UniqueProtection.WaitForNodesAsync(book, aggregate, cancellationToken).ConfigureAwait(false);
            await backfill.RunAsync(from, SaveAsync, cancellationToken).ConfigureAwait(false);
        }
        await SaveAsync(null).ConfigureAwait(false);
        return backfill;

        Task SaveAsync(BackfillPlace? next)
        {
            if (next is not null && backfill.Claimed > 0) // a changed fold or another key store has changed the values after all
                Array.ForEach(aggregate.Unique!.Rules, rule => rule.IsBackfilling = true);
            var reached = backfill.Conflicts.WriteTo(progress with { Next = next }, characters);
            return record.SaveAsync(aggregate.Category, progress.Run, reached, cancellationToken);
        }
    }

    private void Report(List<ClaimBackfill> backfills)
    {
        var first = backfills.SelectMany(each => each.Conflicts.Kept).OrderBy(conflict => conflict.Aggregate).Take(MostLogged).ToList();
        var (claimed, conflicts) = (backfills.Sum(each => each.Claimed), backfills.Sum(each => each.Conflicts.Count));
        foreach (var conflict in first)
            LogConflict(logger, conflict.Message);
        if (backfills.Count > 0)
            LogBackfilled(logger, claimed, conflicts);
        ConflictTally.Report(book, conflicts, first.FirstOrDefault());
    }

    [LoggerMessage(1223, LogLevel.Warning, "A unique value is not protected: {Conflict}")]
    private static partial void LogConflict(ILogger logger, string conflict);

    [LoggerMessage(1224, LogLevel.Information, "Unique values were checked: {Claimed} newly protected, {Conflicts} conflicts")]
    private static partial void LogBackfilled(ILogger logger, long claimed, long conflicts);
}
