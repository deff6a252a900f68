using System.Text.Json;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Removes a deleted tenant from the coordination records of no partition: subscriptions, tombstones and checks.</summary>
internal sealed class TenantLeftovers(OffboardingBook book, TenantScope scope)
{
    private StoredBook Stored => book.Storage.Value!;

    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await book.Consumers.Registry.DeleteSubscriptionsOfAsync(scope, cancellationToken).ConfigureAwait(false);
        await new TombstoneRecords(Stored.Coordinator).RemoveAsync(Has, cancellationToken).ConfigureAwait(false);
        await CheckRecords.Keys.ChangeAsync(Stored.Coordinator, WithoutWitnesses, cancellationToken).ConfigureAwait(false);
        await CheckRecords.Unique.ChangeAsync(Stored.Coordinator, WithoutConflicts, cancellationToken).ConfigureAwait(false);
    }

    private bool Has(string name) => TenantSubjects.Contains(scope, name);

    private byte[]? WithoutWitnesses(CoordinationRecord? record) =>
        CheckRecords.Parse(record, WitnessJson.Default.KeyWitnesses) is not { } found ? null : (found with
        {
            Created = [.. found.Created.Where(key => !Has(key.Subject))], Erased = [.. found.Erased.Where(key => !Has(key.Subject))],
        }).ToBytes();

    /// <summary>A backfill of unique values that names one of the tenant's aggregates runs again.</summary>
    private byte[]? WithoutConflicts(CoordinationRecord? record)
    {
        if (CheckRecords.Parse(record, BackfillJson.Default.BackfilledBuild) is not { Categories: { } categories } found)
            return record?.Value.ToArray();
        var kept = categories.Where(each => !each.Value.Conflicting.Append(each.Value.Next?.After ?? "").Any(Has)).ToDictionary();
        return kept.Count == categories.Count
            ? record!.Value.ToArray()
            : JsonSerializer.SerializeToUtf8Bytes(found with { Build = "", Categories = kept }, BackfillJson.Default.BackfilledBuild);
    }
}
