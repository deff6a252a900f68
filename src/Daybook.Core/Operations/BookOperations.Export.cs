using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Operations;

internal abstract partial class BookOperations
{
    /// <summary>The only tenant whose events are wanted; null for all. Reads may skip those of others, and an export has none.</summary>
    public string? OnlyTenant { get; set; }

    /// <summary>Converts between the names that a tenant uses and the stored ones.</summary>
    /// <returns>Whether a stored name is the tenant's, and the stored form of a name or of the beginning of one.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text cannot name a tenant.</exception>
    public static (Func<string, bool> Includes, Func<string, string> StoredPrefix) NamesOf(string tenant)
    {
        var scope = TenantScope.Named(tenant);
        return (name => TenantScope.KeyOf(name).StartsWith(scope.Prefix, StringComparison.Ordinal), text => StoredPrefix(scope, text));
    }

    /// <summary>Makes a book's next start backfill unique values, and optionally compare the key store with all events.</summary>
    public static async Task RepeatChecksAsync(StoredBook book, bool ofKeys, CancellationToken cancellationToken)
    {
        await CheckRecords.Unique.ChangeAsync(book.Coordinator, _ => null, cancellationToken).ConfigureAwait(false);
        await HashedClaims.ResetAsync(book, cancellationToken).ConfigureAwait(false);
        if (ofKeys)
            await CheckRecords.Keys.ChangeAsync(book.Coordinator, _ => null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the marks of a book's application, because an import cannot encrypt personal data.</summary>
    /// <returns>Returns why an event must not be imported, if there is a reason. Null if the book knows no marks.</returns>
    public static async Task<Func<RecordedEvent, string?>?> ReadImportCheckAsync(StoredBook book, CancellationToken cancellationToken) =>
        await MarkedMembers.ReadAsync(book, cancellationToken).ConfigureAwait(false) is { HasAny: true } marks ? marks.FlawOf : null;

    /// <summary>Opens the lines of an export: all matching events that the book has at this moment, partition by partition.</summary>
    /// <param name="withCopies">See <see cref="OpenEventsWithCopiesAsync"/>. The export of a tenant always has them.</param>
    /// <param name="matches">Selects the events.</param>
    /// <param name="only">What all matching events have.</param>
    /// <param name="warn">Receives what the lines lack.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <param name="before">The time before which all matching events are, if there is one. Timers get the state that they had.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an export with copies would lack a part of a
    /// transaction, or is read through a node.</exception>
    public async Task<IAsyncEnumerable<string>> OpenExportAsync(
        bool withCopies, Func<RecordedEvent, bool> matches, (string? Prefix, string? Type) only, Action<string> warn,
        CancellationToken cancellationToken, DateTimeOffset? before = null)
    {
        if (OnlyTenant is { } tenant)
            return await OpenTenantExportAsync(TenantScope.Named(tenant), matches, before, warn, cancellationToken).ConfigureAwait(false);
        var feeds = await FeedsAsync(withCopies, only, cancellationToken).ConfigureAwait(false);
        await CheckWholeAsync(default, withCopies ? null : warn, cancellationToken).ConfigureAwait(false);
        BookEvents? unfiltered = null;
        var deletions = new ExportedDeletions(withCopies ? await TombstonesAsync(cancellationToken).ConfigureAwait(false) : new());
        var events = new BookEvents(feeds).ReadAsync(cancellationToken).Select(deletions.Edit);
        return new BookExport(this, withCopies, TimersOfAsync).LinesAsync(events, matches, warn, cancellationToken);

        async Task<TimerStates> TimersOfAsync(PartitionId partition)
        {
            unfiltered ??= new BookEvents(await FeedsAsync(withCopies: false, default, cancellationToken).ConfigureAwait(false));
            var (timers, end) = (new TimerStates(before), feeds.First(feed => feed.Partition == partition).End);
            await foreach (var recorded in unfiltered.ReadAsync(partition, end, cancellationToken).ConfigureAwait(false))
                timers.Add(recorded);
            return timers;
        }
    }

    /// <inheritdoc cref="PendingWork.FindAsync"/>
    public virtual Task<IReadOnlyList<string>> FindPendingWorkAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>The deleted aggregates of a stored book. A node hides them itself, and serves no export with copies.</summary>
    protected virtual Task<Tombstones> TombstonesAsync(CancellationToken cancellationToken) => Task.FromResult(new Tombstones());

    protected virtual Task<IAsyncEnumerable<string>> OpenTenantExportAsync(
        TenantScope scope, Func<RecordedEvent, bool> matches, DateTimeOffset? before, Action<string> warn,
        CancellationToken cancellationToken) => throw new DaybookException(ErrorCode.InvalidArgument,
        "A node cannot export a tenant. Pass the book's store as --book. For a folder, stop the application first, or back the book up, " +
        "restore it, and export from that copy.");

    /// <summary>A book can close before every partition has recorded its part of an accepted transaction.</summary>
    /// <param name="scope">Only this tenant's transactions matter.</param>
    /// <param name="warn">Receives the problem; null to throw it.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    protected async Task CheckWholeAsync(TenantScope scope, Action<string>? warn, CancellationToken cancellationToken)
    {
        var open = await QueryAsync<TransactionsReport>(cancellationToken).ConfigureAwait(false);
        if (open.Transactions.FirstOrDefault(each => each.IsCommitted != false
            && (scope.IsNone || each.Streams.Any(stream => scope.Contains(new StreamId(stream))))) is not { } partial)
            return;
        var problem = $"Partition {partial.Partition} has not recorded its part of transaction {partial.Transaction} yet, so an export " +
            "lacks events. Start the application, stop it once it is idle, and export again.";
        (warn ?? throw new DaybookException(ErrorCode.InvalidArgument, problem))(problem);
    }

    /// <summary>A text without a slash is a part of a category, which is the same for all tenants.</summary>
    private static string StoredPrefix(TenantScope scope, string text)
    {
        var key = TenantScope.KeyOf(text);
        if (!text.Contains('/', StringComparison.Ordinal) || key.StartsWith(scope.Prefix, StringComparison.Ordinal))
            return text;
        return !TenantScope.IsMarked(key) ? text.Insert(text.Length - key.Length, scope.Prefix)
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{text}' does not belong to tenant '{scope.Tenant}'. Use the key without '{TenantScope.Mark}' and a name.");
    }
}
