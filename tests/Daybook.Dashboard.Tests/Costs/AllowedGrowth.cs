namespace Daybook.Dashboard.Tests.Costs;

/// <summary>Operations that may read more in a larger book, and why.</summary>
/// <param name="Reason">Why their work grows.</param>
/// <param name="Cases">The names of their cases.</param>
internal sealed record AllowedGrowth(string Reason, params string[] Cases)
{
    public static IReadOnlyList<AllowedGrowth> All { get; } =
    [
        new("The result has a line for everything in the book.",
            "ListTenantsAsync", "tenants list", "streams list", "ledgers list", "export --to {all}"),
        new("It copies or deletes the whole book.",
            "BackUpAsync (first)", "PromoteAsync", "RepartitionAsync", "restore --from {backups} --book {restored}",
            "repartition --to {larger} --partitions 3 --allow-repeats", "delete --id {id} --yes"),
        new("Its purpose is to check everything that is stored.",
            "BackfillUniqueValuesAsync", "FindMissingSubjectKeysAsync", "FindUnprotectedEventsAsync", "verify", "doctor", "repair"),
        new("It compares the source with all that the book has.", "import jsonl --from {north}"),
        new("Any record may have a copy of what it removes.",
            "PreviewRedactionAsync", "RedactAsync", "redact firm/acme 1 --field method --reason test --yes", "DeleteTenantAsync",
            "tenants delete north --yes --force", "PreviewAggregateDeletionAsync", "DeleteAggregatesAsync",
            "aggregates delete firm/acme --yes --force"),
        new("Each aggregate before the cut needs a snapshot.", "TruncateAsync"),
        new("No index has the text of events, or the tenants that have only rejections.",
            "events find --text creditCard", "GetTenantAsync (unknown)"),
        new("Each backup has all coordination records, and each deleted tenant has one.", "BackUpAsync", "backup --to {backups}")
        {
            IsOnlyRecords = true,
        },
    ];

    /// <summary>Whether the bytes that it reads from ledgers must still not grow.</summary>
    public bool IsOnlyRecords { get; init; }

    /// <summary>Whether an operation grows more than it may. The margins cover a replay that begins at another distance from the end,
    /// and a few more runs in each index.</summary>
    public static bool IsExceeded(string name, ReadCount small, ReadCount large)
    {
        var allowed = All.FirstOrDefault(each => each.Cases.Contains(name));
        return (large.Bytes > (3 * small.Bytes) + (256 << 10) && allowed is null or { IsOnlyRecords: true })
            || (large.Records > (2 * small.Records) + 10 && allowed is null);
    }
}
