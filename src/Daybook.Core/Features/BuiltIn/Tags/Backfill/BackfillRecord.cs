using System.Text.Json;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Keeps the <see cref="BackfilledBuild"/> of a book for one model. Other processes and releases write it too.</summary>
internal sealed class BackfillRecord(ICoordinator coordinator, BookModel model)
{
    private readonly SortedDictionary<string, string[]> _rules = UniqueCode.RulesOf(model);
    private readonly string _build = UniqueCode.BuildOf(model);

    /// <summary>Drops the progress for rules that the model lacks: it changes states without their claims, and they may come back.
    /// </summary>
    /// <returns>The progress of the model's categories.</returns>
    public async Task<Dictionary<string, CategoryBackfill>> BeginAsync(Func<Guid> newId, CancellationToken cancellationToken)
    {
        Dictionary<string, CategoryBackfill> categories = [];
        await CheckRecords.Unique.ChangeAsync(
            coordinator,
            record =>
            {
                var stored = Parse(record);
                categories = _rules.ToDictionary(each => each.Key, each => Continue(stored, each.Key, each.Value, newId));
                return categories.Count == 0 ? null : ToBytes(categories);
            },
            cancellationToken).ConfigureAwait(false);
        return categories;
    }

    /// <summary>Whether the backfill of a category has ended for the model's rules. It writes nothing.</summary>
    public async Task<bool> IsCompleteAsync(string category, CancellationToken cancellationToken)
    {
        var stored = Parse(await CheckRecords.Unique.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false));
        return Continue(stored, category, _rules[category], static () => Guid.Empty).Next is null;
    }

    /// <summary>Records progress, unless another release has replaced the run, or another process is further.</summary>
    /// <param name="category">The category.</param>
    /// <param name="run">The run that the record must still have.</param>
    /// <param name="progress">That run's progress, or a new run.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task SaveAsync(string category, Guid run, CategoryBackfill progress, CancellationToken cancellationToken) =>
        CheckRecords.Unique.ChangeAsync(
            coordinator,
            record =>
            {
                if (Parse(record)?.Categories is not { } categories || categories.GetValueOrDefault(category) is not { } stored
                    || stored.Run != run || (progress.Run == run && progress.Next is { } next && stored.Next?.IsAfter(next) != false))
                    return record?.Value.ToArray();
                categories[category] = progress.Run == run ? progress with { Rules = stored.Rules } : progress;
                return ToBytes(categories);
            },
            cancellationToken);

    private static BackfilledBuild? Parse(CoordinationRecord? record) => CheckRecords.Parse(record, BackfillJson.Default.BackfilledBuild);

    private CategoryBackfill Continue(BackfilledBuild? stored, string category, string[] rules, Func<Guid> newId)
    {
        if (stored?.Categories?.GetValueOrDefault(category) is { } known && !rules.Except(known.Rules).Any())
            return known with { Rules = rules };
        var begun = CategoryBackfill.Begin(newId(), rules);
        return stored is { Categories: null } && stored.Build == _build ? begun with { Next = null } : begun;
    }

    private byte[] ToBytes(Dictionary<string, CategoryBackfill> categories)
    {
        var isDone = categories.Count == _rules.Count && _rules.All(rules =>
            categories.GetValueOrDefault(rules.Key) is { Next: null, Conflicting: [], Unlisted: 0 } done
            && done.Rules.AsSpan().SequenceEqual(rules.Value));
        var record = new BackfilledBuild(CheckRecords.Format, isDone ? _build : "") { Categories = categories };
        return JsonSerializer.SerializeToUtf8Bytes(record, BackfillJson.Default.BackfilledBuild);
    }
}
