using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>Runs queries on the ledgers and records of a book. It takes nothing over, and its queries write nothing.</summary>
internal sealed partial class StoredOperations(StoredBook book, KeySource keys, Func<CancellationToken, ValueTask> explainMissingLedger)
    : BookOperations
{
    private readonly StoredSource _source = new(book);

    public override async Task<IReadOnlyList<PartitionSummary>> PartitionsAsync(bool withJournals, CancellationToken cancellationToken)
    {
        var map = await book.ReadMapAsync(cancellationToken).ConfigureAwait(false);
        var rows = new PartitionSummary[map.Count];
        var ends = withJournals ? await MeasureAsync(rows.Length, cancellationToken).ConfigureAwait(false) : null;
        for (var i = 0; i < rows.Length; i++)
        {
            var partition = new PartitionId(i);
            var owner = await book.HolderOfAsync(partition, cancellationToken).ConfigureAwait(false);
            rows[i] = ends?[i] is var (journal, next)
                ? PartitionSummary.Of(
                    i, owner, journal.Epoch.Value, next.Value, JournalReport.Of(journal.Start, journal.RecoveryPoint, journal.Ledgers))
                : PartitionSummary.Of(
                    i, owner, (await book.ReadJournalAsync(partition, cancellationToken).ConfigureAwait(false))?.Epoch.Value, null, null);
            rows[i] = rows[i] with { Address = await book.AddressOfAsync(partition, owner, cancellationToken).ConfigureAwait(false) };
        }
        return Array.ConvertAll(rows, row => row with { Placement = map.Rule.ToString() });
    }

    public override async Task<IReadOnlyList<SubscriptionRow>> SubscriptionsAsync(CancellationToken cancellationToken)
    {
        var ends = (await PartitionsAsync(withJournals: true, cancellationToken).ConfigureAwait(false)).Select(each => each.Next ?? 0);
        return await ConsumerRegistry.Of(book).DescribeSubscriptionsAsync([.. ends], cancellationToken).ConfigureAwait(false);
    }

    public override Task<IReadOnlyList<string>> FindPendingWorkAsync(CancellationToken cancellationToken) =>
        PendingWork.FindAsync(book, cancellationToken);

    public override Task RetireSubscriptionAsync(string name, CancellationToken cancellationToken) =>
        ConsumerRegistry.Of(book).RetireSubscriptionAsync(name, Scheduler.ThreadPool, TimeProvider.System, cancellationToken);

    public override Task<string?> PauseConsumerAsync(string name, string? reason, CancellationToken cancellationToken) =>
        new StoredPauses(book).PauseAsync(name, reason, cancellationToken);

    public override Task ResumeConsumerAsync(string name, CancellationToken cancellationToken) =>
        new StoredPauses(book).ResumeAsync(name, cancellationToken);

    public override Task FinalizeUpgradeAsync(CancellationToken cancellationToken) =>
        new LevelRaise(book, Scheduler.ThreadPool, TimeProvider.System).RunAsync(cancellationToken).AsTask();

    public override IAsyncEnumerable<StreamReport> StreamsAsync(string prefix, CancellationToken cancellationToken) =>
        _source.ReplayAllAsync(cancellationToken).SelectMany(partition => partition
            .StreamsAsync(OnlyTenant is { } tenant ? TenantScope.Named(tenant) : default, prefix, cancellationToken)
            .Where(stream => partition.Tombstones?.Has(stream.Name) != true)
            .Select(stream => new StreamReport(stream.Name, stream.Head.Version, partition.Id.Value)));

    public override async IAsyncEnumerable<RecordedEvent> EventsAsync(
        StreamId stream, long from, int? last, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await _source.ReplayAsync(stream, cancellationToken).ConfigureAwait(false) is not { } partition)
            yield break;
        var view = await partition.ViewOfAsync(stream, cancellationToken).ConfigureAwait(false);
        var first = Math.Max(from, view.Version - last + 1 ?? 1);
        await foreach (var recorded in partition.Reader.ForwardsAsync(stream.Value, view, first, cancellationToken).ConfigureAwait(false))
            yield return recorded;
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    protected override async Task<StateHistory> HistoryAsync(
        StreamId stream, string? application, Func<string, Assembly> load, CancellationToken cancellationToken)
    {
        var path = PathOf(application);
        var partition = await _source.ReplayAsync(stream, cancellationToken).ConfigureAwait(false);
        var code = ApplicationModel.Load(path, load, new StoredKeys(book, partition, keys));
        return await code.FoldAsync(book, partition, stream, cancellationToken).ConfigureAwait(false);
    }

    public override Task SettleAsync(IEnumerable<int> partitions, CancellationToken cancellationToken) => throw new DaybookException(
        ErrorCode.InvalidArgument,
        "Only the owners of the partitions can resolve a transaction. Specify a node of the book as http://HOST:PORT. A book in a folder " +
        "resolves its transactions when it is opened.");

    public override ValueTask DisposeAsync() => book.DisposeAsync();

    protected override Task<TReport> RunAsync<TReport>(
        Query<TReport> query, (string Name, string? Value)[] arguments, CancellationToken cancellationToken) =>
        query.RunAsync(_source, QueryArguments.Of(arguments), cancellationToken);

    protected override async Task<IReadOnlyList<MeasuredFeed>> FeedsAsync(
        bool withCopies, (string? Prefix, string? Type) only, CancellationToken cancellationToken)
    {
        var (feeds, filter) = (new List<MeasuredFeed>(), RangeFilter.OfPrefix(only.Prefix, only.Type, OnlyTenant));
        var group = await PartitionOfTenantAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var journal in book.ReadJournalsAsync(cancellationToken).Where(each => group is null || each.Partition == group)
            .ConfigureAwait(false))
        {
            var feed = await LedgerFeed.OpenAsync(
                journal.Partition, book.Ledgers, book.Coordinator, Scheduler.ThreadPool, TimeProvider.System, cancellationToken)
                .ConfigureAwait(false);
            var range = await feed.RangeAsync(cancellationToken).ConfigureAwait(false);
            feeds.Add(new MeasuredFeed(
                feed.Partition, range.Start, range.End, (from, most, token) => feed.ReadAsync(from, most, withCopies, filter, token)));
        }
        return feeds;
    }

    protected override async Task<IAsyncEnumerable<string>> OpenTenantExportAsync(
        TenantScope scope, Func<RecordedEvent, bool> matches, DateTimeOffset? before, Action<string> warn,
        CancellationToken cancellationToken)
    {
        var exported = await QueryAsync<ExportedBook>(cancellationToken).ConfigureAwait(false);
        var group = await PartitionOfTenantAsync(cancellationToken).ConfigureAwait(false);
        if (group is null) // a transaction within one partition is never in doubt
            await CheckWholeAsync(scope, warn: null, cancellationToken).ConfigureAwait(false);
        var deletions = new ExportedDeletions(await TombstonesAsync(cancellationToken).ConfigureAwait(false));
        return new TenantExport(book, scope, matches, before, deletions).LinesAsync(exported, group, warn, cancellationToken);
    }

    protected override Task<Tombstones> TombstonesAsync(CancellationToken cancellationToken) => _source.TombstonesAsync(cancellationToken);

    /// <summary>The partition that has all of <see cref="BookOperations.OnlyTenant"/>; null if there is none.</summary>
    private async Task<PartitionId?> PartitionOfTenantAsync(CancellationToken cancellationToken) => OnlyTenant is { } tenant
        ? (await book.ReadMapAsync(cancellationToken).ConfigureAwait(false)).OfGroup(TenantScope.Named(tenant))
        : null;

    private static string PathOf(string? application) => Path.GetFullPath(application ?? throw new DaybookException(
        ErrorCode.InvalidArgument,
        "Use --app DLL to specify the assembly that contains the aggregate's state and events. Only a running node does not need it."));

    /// <summary>Needs only the last ledger of each journal, which is not offloaded unless the book is a clone.</summary>
    private async Task<JournalEnd[]> MeasureAsync(int partitions, CancellationToken cancellationToken)
    {
        try
        {
            return await new JournalEnds(book.Ledgers, book.Coordinator, partitions, _ => null, Scheduler.ThreadPool, TimeProvider.System)
                .MeasureAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            await explainMissingLedger(cancellationToken).ConfigureAwait(false);
            throw;
        }
    }
}
