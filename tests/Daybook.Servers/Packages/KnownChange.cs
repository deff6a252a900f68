namespace Daybook.Servers.Packages;

/// <summary>A recorded result of a release that is different today, on purpose.</summary>
/// <param name="Release">The name of the release.</param>
/// <param name="Program">The section in its <see cref="ReleaseResults"/>.</param>
/// <param name="Was">The recorded line.</param>
/// <param name="Is">The line that the program gives today.</param>
/// <param name="Documented">Words of <c>docs/CHANGELOG.md</c> that tell users about it.</param>
public sealed record KnownChange(string Release, string Program, string Was, string Is, string Documented)
{
    private const string Deletion = "prints: Deletes order/42. Events: 1. Snapshots: 0. Timers: 0. Rejections: 0. Stays: The book keeps ";
    private const string Redaction = "prints: order/42, version 1: /card/number   No state changes.";
    private const string NotReached = " Not reached: Earlier backups, exports and clones keep the data. Not reached: So may your logs " +
        "and traces, and the stores' own logs, dead rows, standbys and freed disk blocks.";

    /// <summary>Add one only if users gain from the change.</summary>
    public static IReadOnlyList<KnownChange> All { get; } =
    [
        new("0.6.0", "docs/operate/deletion.md",
            Deletion + "each aggregate's name, the ids and times of its commands, and those that recorded no event. Stays: Your " +
            "projections keep their data unless they handle AggregateDeleted. Stays: Earlier backups keep everything, and so do read " +
            "models that are paused or that no process runs any more.",
            Deletion + "each aggregate's name, and the ids and times of its commands." + NotReached, "names what stays"),
        new("0.6.0", "docs/operate/redaction.md", Redaction, Redaction + NotReached, "names what stays"),
    ];
}
