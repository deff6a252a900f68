using Daybook.Releases.Accounts;
#if !PREVIEW
using Daybook.Releases.Archive;
using Daybook.Releases.Features;
#endif
#if !BEFORE_0_2_0
using Daybook.Releases.Atomic;
using Daybook.Releases.Batches;
using Daybook.Releases.Commands;
using Daybook.Releases.DeadLetters;
using Daybook.Releases.Grains;
using Daybook.Releases.Scopes;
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
#if !NO_RESERVED_KEYS
        ["reserved-keys"] = (folder, _) => new Reserved.ReservedKeysSample(folder),
#endif
#if !PREVIEW
        ["features"] = (folder, _) => new FeaturesSample(folder),
        ["features-postgres"] = (folder, postgres) => new FeaturesSample(folder) { Postgres = postgres },
        ["archive"] = (folder, _) => new ArchiveSample(folder),
        ["repartitioned"] = (folder, _) => new RepartitionedSample(folder),
        ["truncated-timers"] = (folder, _) => new TruncatedTimersSample(folder),
#endif
#if !BEFORE_0_2_0
        ["accounts-all-postgres"] = (folder, postgres) => new PostgresSample(folder) { Postgres = postgres, IsAllInPostgres = true },
        ["features-all-postgres"] = (folder, postgres) => new FeaturesSample(folder) { Postgres = postgres, IsAllInPostgres = true },
        ["atomic"] = (folder, _) => new AtomicSample(folder),
        ["atomic-postgres"] = (folder, postgres) => new AtomicSample(folder) { Postgres = postgres },
        ["batches"] = (folder, _) => new BatchesSample(folder),
        ["command-index"] = (folder, _) => new CommandIndexSample(folder),
        ["dead-letters"] = (folder, _) => new DeadLettersSample(folder),
        ["grains"] = (folder, _) => new GrainsSample(folder),
        ["tenants"] = (folder, _) => new TenantsSample(folder),
#endif
#if !BEFORE_0_3_0
        ["removals"] = (folder, _) => new Removals.RemovalsSample(folder),
        ["removals-all-postgres"] = (folder, postgres) =>
            new Removals.RemovalsSample(folder) { Postgres = postgres, IsAllInPostgres = true },
        ["stream-index"] = (folder, _) => new Indexes.StreamIndexSample(folder),
        ["inherited-marks"] = (folder, _) => new Marks.InheritedMarksSample(folder),
#endif
#if !BEFORE_0_4_0
        ["outboxes-postgres"] = (folder, postgres) => new Queued.OutboxesSample(folder) { Postgres = postgres },
        ["several-subjects"] = (folder, _) => new Outcomes.SeveralSubjectsSample(folder),
        ["shared-ids"] = (folder, _) => new Outcomes.SharedIdsSample(folder),
        ["timer-keys"] = (folder, _) => new TimerKeys.TimerKeysSample(folder),
        ["rules"] = (folder, _) => new Rules.RulesSample(folder),
#endif
#if !BEFORE_0_5_0
        ["order"] = (folder, _) => new Ordering.OrderSample(folder),
        ["lost-comparer"] = (folder, _) => new Comparers.LostComparerSample(folder),
#endif
#if !BEFORE_0_6_0
        ["deletions"] = (folder, _) => new Deletions.DeletionsSample(folder),
        ["states"] = (folder, _) => new Deletions.StatesSample(folder),
        ["states-postgres"] = (folder, postgres) => new Deletions.StatesSample(folder) { Postgres = postgres },
#endif
    };

    public static IEnumerable<string> Names => s_all.Keys;

    /// <summary>After 0.4.0, a command id cannot take effect twice. After 0.5.0, a state keeps its comparers.</summary>
    public static bool CanWrite(string name) => typeof(Book).Assembly.GetName().Version < name switch
    {
        "shared-ids" => new Version(0, 5),
        "lost-comparer" => new Version(0, 6),
        _ => new Version(int.MaxValue, 0),
    };

    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="folder">Where its files are, or go.</param>
    /// <param name="postgres">The database, for a sample whose name ends with <c>-postgres</c>.</param>
    public static Sample Create(string name, string folder, string? postgres = null) => s_all[name](folder, postgres);
}
