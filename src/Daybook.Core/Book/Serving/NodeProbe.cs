using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>What a node lacks, and a sentence about it for people.</summary>
internal sealed record NodeProblem(Impairment Impairment, string Reason)
{
    /// <inheritdoc cref="HandoverRequest.IsSlow"/>
    public bool IsSlow { get; init; }

    /// <summary>The names of the dependencies that failed the probe; empty for other problems.</summary>
    public IReadOnlyList<string> Lacking { get; init; } = [];
}

/// <summary>Tries the stores that this process needs to serve a partition.</summary>
/// <param name="services">What the partitions share.</param>
/// <param name="level">The level of the book.</param>
/// <param name="agreement">The plugins of the cluster; null outside of one.</param>
/// <param name="sink">Tries the program's read models.</param>
/// <param name="calls">Limits the time of each step.</param>
internal sealed class NodeProbe(PartitionServices services, CurrentLevel level, BookAgreement? agreement, SinkProbe sink, BoundedCall calls)
{
    private Task _writing = Task.CompletedTask;

    /// <summary>Where the records are stored, which tells a book from a copy with the same id; null if that is not known.</summary>
    public string? Location { get; private set; }

    /// <summary>The stores besides the records and the ledgers.</summary>
    public IEnumerable<INodeDependency> DependenciesOf(StoredBook book) =>
        [sink, .. services.Features.OfType<INodeDependency>(), .. new[] { book.Ledgers }.OfType<INodeDependency>()];

    /// <returns>The first problem found; null if there is none.</returns>
    [Unsupervised("The call is bounded and awaited. Its task is kept only for the cleanup.")]
    public async Task<NodeProblem?> RunAsync(StoredBook book, CancellationToken stopping)
    {
        if ((services.Stop() ?? await calls.TryAsync(token => ReadAsync(book, token), stopping).ConfigureAwait(false)
            ?? await calls.TryAsync(token => WriteAsync(book, token), stopping).ConfigureAwait(false)) is { } records)
            return level.IsTooNew ? Unfit(records) : Problem(Impairment.Coordinator, "It cannot use the book's records", records);
        if (await calls.TryAsync(token => _writing = StoreRehearsal.ProbeAsync(book.Ledgers, token), stopping).ConfigureAwait(false)
            is { } ledgers)
            return Problem(Impairment.Ledgers, "It cannot write to the ledger store", ledgers);
        if (await calls.TryAsync(token => OpenJournalAsync(book, token), stopping).ConfigureAwait(false) is { } journals)
            return Problem(Impairment.Ledgers, "It cannot open the book's ledgers", journals);
        if (await calls.TryAsync(LoadPluginsAsync, stopping).ConfigureAwait(false) is { } plugins)
            return plugins is TimeoutException or DaybookException { IsTransient: true }
                ? Problem(Impairment.Ledgers, "It cannot read the book's plugins", plugins)
                : Unfit(plugins);
        return await TryDependenciesAsync(book, stopping).ConfigureAwait(false);
    }

    /// <summary>The last steps alone, which write no ledger.</summary>
    public async Task<NodeProblem?> TryDependenciesAsync(StoredBook book, CancellationToken stopping)
    {
        List<NodeProblem> found = [];
        foreach (var dependency in DependenciesOf(book))
        {
            var failure = await calls.TryAsync(token => dependency.CheckAsync(book.Coordinator, token), stopping).ConfigureAwait(false);
            if (services.Readiness.Refusal is { } refusal)
                return Unfit(refusal);
            if (failure is not null)
                found.Add(Lacks(dependency, failure));
        }
        return found is [] ? null : found[0] with
        {
            Reason = string.Join(' ', found.Select(each => each.Reason)), Lacking = [.. found.SelectMany(each => each.Lacking)],
            IsSlow = found.Exists(each => each.IsSlow),
        };
    }

    /// <summary>Gives an interrupted probe a moment to delete its ledger.</summary>
    public Task CleanUpAsync() => calls.EndsWithinAsync(_writing, ServingTimes.Round, CancellationToken.None);

    private static NodeProblem Lacks(INodeDependency dependency, Exception why) =>
        Problem(Impairment.ReadModels, $"It cannot reach its {dependency.Name}", why) with { Lacking = [dependency.Name] };

    private static NodeProblem Unfit(Exception why) => Problem(Impairment.Program, "Its program cannot run the book", why);

    private static NodeProblem Problem(Impairment impairment, string what, Exception why) =>
        new(impairment, $"{what}: {why.Message.TrimEnd('.')}.") { IsSlow = why is TimeoutException };

    /// <summary>Fails for a book that has ended, so that nothing is written to its store.</summary>
    private async Task ReadAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (!services.Ownership.IsWhole && book.Coordinator is ILocatedCoordinator located)
            Location = await located.LocateAsync(cancellationToken).ConfigureAwait(false);
        await BookSuccession.ReadHereAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        await level.RefreshAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A silo that can only read would get partitions, and could not even ask to be replaced.</summary>
    private Task WriteAsync(StoredBook book, CancellationToken cancellationToken) =>
        services.Ownership.IsWhole ? Task.CompletedTask : new HandoverRequests(book.Coordinator).RewriteAsync(cancellationToken);

    /// <summary>Another password or another store fails for every journal, but damage only for some.</summary>
    private async Task OpenJournalAsync(StoredBook book, CancellationToken cancellationToken)
    {
        DaybookException? failure = null;
        foreach (var partition in services.Map.All.Take(3))
        {
            try
            {
                var manifest = book.Follow(partition);
                await manifest.RefreshAsync(cancellationToken).ConfigureAwait(false);
                if (manifest.Now.Recent is not [.., var last])
                    continue;
                await book.Ledgers.OpenAsync(last.Stored, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (DaybookException e)
            {
                failure ??= e;
            }
        }
        if (failure is not null)
            throw failure;
    }

    private Task LoadPluginsAsync(CancellationToken cancellationToken) =>
        agreement?.ReachAsync(considers: false, cancellationToken).AsTask() ?? Task.CompletedTask;
}
