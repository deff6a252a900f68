using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Knows which unique properties have the claims of their existing values. Until one has, no command can take a value of it. Copies of a
/// book keep that knowledge, and a changed fold does not end it, so neither a restore nor an ordinary release holds commands back.
/// </summary>
internal static class UniqueProtection
{
    /// <summary>Finds the properties that need their first backfill. A release without a property drops its protection.</summary>
    public static async ValueTask<List<UniqueRule>> FindUnprotectedAsync(NameCheck check, CancellationToken cancellationToken)
    {
        var found = new List<UniqueRule>();
        foreach (var aggregate in check.Model.Aggregates)
        {
            var recorded = check.Recorded.NamesIn(GroupOf(aggregate));
            var rules = (aggregate.Unique?.Rules ?? []).Select(rule => (Rule: rule, Id: UniqueCode.NamingOf(check.Model, aggregate, rule)))
                .ToList();
            var isComplete = rules.TrueForAll(each => recorded.Contains(each.Id))
                || await HasNothingToFillAsync(check, aggregate, cancellationToken).ConfigureAwait(false);
            var byProtection = rules.ToLookup(each => isComplete || recorded.Contains(each.Id));
            check.Replace(GroupOf(aggregate), byProtection[true].Select(each => each.Id));
            found.AddRange(byProtection[false].Select(each => each.Rule));
        }
        return found;
    }

    /// <summary>Call it when a backfill of the category is complete.</summary>
    public static async Task CompleteAsync(CheckedBook book, BookModel model, AggregateModel aggregate, CancellationToken cancellationToken)
    {
        var rules = aggregate.Unique!.Rules;
        if (!Array.Exists(rules, rule => rule.IsBackfilling))
            return;
        string[] ids = [.. rules.Select(rule => UniqueCode.NamingOf(model, aggregate, rule)).Order(StringComparer.Ordinal)];
        var storage = await book.StorageAsync(cancellationToken).ConfigureAwait(false);
        await DeclaredNames.WriteAsync(storage, [], new Dictionary<string, string[]> { [GroupOf(aggregate)] = ids }, cancellationToken)
            .ConfigureAwait(false);
        foreach (var rule in rules)
            rule.IsBackfilling = false;
    }

    private static string GroupOf(AggregateModel aggregate) => $"unique/{aggregate.Category}";

    /// <summary>A release that is still running may create aggregates without claims, unless it lacks the category.</summary>
    private static async ValueTask<bool> HasNothingToFillAsync(
        NameCheck check, AggregateModel aggregate, CancellationToken cancellationToken)
    {
        if (await new BackfillRecord(check.Storage.Coordinator, check.Model).IsCompleteAsync(aggregate.Category, cancellationToken)
            .ConfigureAwait(false))
            return true;
        var isKnown = check.EarlierShapes.Any(shape => shape.Kind == StoredKind.State && shape.Name == aggregate.Category);
        return !(isKnown && await check.IsRunningAsync(cancellationToken).ConfigureAwait(false))
            && await check.Streams.AreEmptyAsync([aggregate.Category], cancellationToken).ConfigureAwait(false);
    }
}
