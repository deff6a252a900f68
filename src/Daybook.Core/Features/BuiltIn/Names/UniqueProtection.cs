using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>
/// Knows which unique properties have the claims of their existing values. Until one has, no command can take a value of it. Copies of a
/// book keep that knowledge, and a changed fold does not end it, so neither a restore nor an ordinary release holds commands back.
/// </summary>
internal static class UniqueProtection
{
    private const string GroupPrefix = "unique/";

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Finds the properties that need their first backfill. A release without a property drops its protection.</summary>
    public static async ValueTask<List<UniqueRule>> FindUnprotectedAsync(NameCheck check, CancellationToken cancellationToken)
    {
        var found = new List<UniqueRule>();
        foreach (var aggregate in check.Model.Aggregates)
        {
            var recorded = check.Recorded.NamesIn(GroupOf(aggregate));
            var rules = (aggregate.Unique?.Rules ?? []).Select(rule => (Rule: rule, Id: UniqueCode.NamingOf(check.Model, aggregate, rule)))
                .ToList();
            rules.ForEach(each => each.Rule.Naming = each.Id);
            var isComplete = rules.TrueForAll(each => recorded.Contains(each.Id))
                || await HasNothingToFillAsync(check, aggregate, cancellationToken).ConfigureAwait(false);
            var byProtection = rules.ToLookup(each => isComplete || recorded.Contains(each.Id));
            check.Replace(GroupOf(aggregate), byProtection[true].Select(each => each.Id));
            found.AddRange(byProtection[false].Select(each => each.Rule));
        }
        return found;
    }

    /// <summary>Waits until no node of a spread book can write a value of the category without its claim, which a backfill would miss.
    /// </summary>
    public static async Task WaitForNodesAsync(CheckedBook book, AggregateModel aggregate, CancellationToken cancellationToken)
    {
        var clock = book.Scheduler.RunningClock(book.Time);
        foreach (var rule in aggregate.Unique!.Rules.Where(rule => rule.IsBackfilling && book.Members() is not []))
        {
            // Daybook 0.6.0 does not report its properties. It has this one if values are claimed.
            var isUsed = await book.StreamsAsync(rule.Claims.Category, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false);
            bool Lacks(CheckedMember? node) => node is null
                || (node.Categories.Contains(aggregate.Category) && !(node.Unique?.Contains(rule.Naming) ?? isUsed));
            if (!book.Members().Any(Lacks))
                continue;
            using var waiting = Job.SuspendWatch();
            // A node that has left the cluster may not have handed its partitions over yet.
            while (rule.IsBackfilling && book.Members() is var members
                && (members.Any(Lacks) || !book.All.All(partition => members.Any(node => node!.Owns(partition)))))
                await book.Scheduler.DelayAsync(s_pollInterval, clock, cancellationToken).ConfigureAwait(false);
        }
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

    /// <summary>Ends the protection of the aggregates that a model lacks, such as those of a plugin that is not loaded.</summary>
    public static async Task DropOthersAsync(StoredBook storage, BookModel model, CancellationToken cancellationToken)
    {
        var recorded = await DeclaredNames.ReadAsync(storage, cancellationToken).ConfigureAwait(false);
        var others = recorded.Groups.Keys.Where(group => group.StartsWith(GroupPrefix, StringComparison.Ordinal))
            .Except(model.Aggregates.Select(GroupOf)).ToDictionary(group => group, _ => Array.Empty<string>());
        if (others.Count > 0)
            await DeclaredNames.WriteAsync(storage, [], others, cancellationToken).ConfigureAwait(false);
    }

    private static string GroupOf(AggregateModel aggregate) => GroupPrefix + aggregate.Category;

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
