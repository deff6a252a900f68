using Daybook.Diagnostics;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Files;
using Daybook.Embedded.Sqlite;
using Daybook.Embedded.Store;
using Daybook.Embedded.Subjects;
using Daybook.Jobs;
using Microsoft.Extensions.Logging;

namespace Daybook.Embedded;

/// <summary>Extension methods that store a book's events, metadata and read models in a local folder, without a server.</summary>
public static class EmbeddedBuilderExtensions
{
    private static readonly EmbeddedLedgerStoreOptions s_small = new() { SegmentBytes = 16 * 1024 * 1024, MaxEntryBytes = 4 * 1024 * 1024 };

    /// <summary>Stores the whole book in a folder, which is created if missing. Only one process can open it at a time.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="folder">The folder. A relative path is resolved against the current directory during this call.</param>
    /// <param name="options">The ledger store's options, or null for the defaults.</param>
    /// <example>
    /// <code>
    /// var builder = new DaybookBuilder().UseEmbedded("data");
    /// </code>
    /// </example>
    public static DaybookBuilder UseEmbedded(this DaybookBuilder builder, string folder, EmbeddedLedgerStoreOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(folder);
        folder = Path.GetFullPath(folder);
        var ledgers = new AwaitedFolder(Path.Combine(folder, "ledgers"));
        builder.Setup.WarmUpStore = static (small, elsewhere) => small.UseEmbedded(elsewhere, s_small);
        var coordination = Path.Combine(folder, "coordination");
        builder
            .UseLedgers(async token => await ledgers.OpenAsync((path, mustExist) => EmbeddedLedgerStore.OpenAsync(
                path, (options ?? new()) with { Scheduler = builder.Scheduler, MustExist = mustExist, Logger = Logger() },
                cancellationToken: token)).ConfigureAwait(false))
            .UseCoordinator(async token => await LocalCoordinator.OpenAsync(
                coordination, scheduler: builder.Scheduler, cancellationToken: token).ConfigureAwait(false))
            .UseSubjectKeysByDefault(new SqliteSubjectKeyStore(Path.Combine(folder, ReadOnlyFolder.KeysFile)))
            .UseSqliteProjections(Path.Combine(folder, ReadOnlyFolder.ReadModelsFile));
        builder.Setup.OpenUnmigrated = new UnmigratedFolder(ledgers, coordination, options).TryOpenAsync;
        return builder;

        ILogger? Logger() => ((IStorageBuilder)builder).Logging?.CreateSafeLogger(JobSupervisor.LogCategory);
    }

    /// <summary>Stores read models in an SQLite file, which is opened and checked when the book opens.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="path">
    /// The database file. It and its folder are created if missing. A relative path is resolved against the current directory during this
    /// call.
    /// </param>
    public static DaybookBuilder UseSqliteProjections(this DaybookBuilder builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(path);
        var options = new SqliteProjectionOptions { Path = Path.GetFullPath(path) };
        return builder.UseProjectionSink(async token =>
        {
            var sink = new SqliteProjections(options with { Scheduler = builder.Scheduler, Json = builder.Setup.DocumentJson });
            sink.Database.AwaitsBook = true;
            try
            {
                await sink.OpenAsync(token).ConfigureAwait(false);
            }
            catch (DaybookException away) when (away.IsTransient)
            {
                // The book does without its read models: its projections retry, visibly, until the file can be used.
            }
            return sink;
        });
    }
}
