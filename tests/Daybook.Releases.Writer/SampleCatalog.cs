using Daybook.Releases.Accounts;
#if !PREVIEW
using Daybook.Releases.Archive;
using Daybook.Releases.Features;
#endif
using Daybook.Releases.Keys;
using Daybook.Releases.Samples;
using Daybook.Releases.Truncation;

namespace Daybook.Releases;

/// <summary>The sample books that this build can write, by the names of their archives.</summary>
internal static class SampleCatalog
{
    private static readonly Dictionary<string, Func<string, string?, Sample>> s_all = new()
    {
        ["accounts"] = (folder, _) => new AccountsSample(folder),
        ["accounts-postgres"] = (folder, postgres) => new PostgresSample(folder) { Postgres = postgres },
        ["killed"] = (folder, _) => new KilledSample(folder),
        ["in-doubt"] = (folder, _) => new InDoubtSample(folder),
        ["keys"] = (folder, _) => new KeysSample(folder),
        ["truncated"] = (folder, _) => new TruncatedSample(folder),
#if !PREVIEW
        ["features"] = (folder, _) => new FeaturesSample(folder),
        ["features-postgres"] = (folder, postgres) => new FeaturesSample(folder) { Postgres = postgres },
        ["archive"] = (folder, _) => new ArchiveSample(folder),
        ["repartitioned"] = (folder, _) => new RepartitionedSample(folder),
        ["truncated-timers"] = (folder, _) => new TruncatedTimersSample(folder),
#endif
    };

    public static IEnumerable<string> Names => s_all.Keys;

    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="folder">Where its files are, or go.</param>
    /// <param name="postgres">The database, for a sample with read models in PostgreSQL.</param>
    public static Sample Create(string name, string folder, string? postgres = null) => s_all[name](folder, postgres);
}
