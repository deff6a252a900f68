using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>What a node lacks, and a sentence about it for people.</summary>
internal sealed record NodeProblem(Impairment Impairment, string Reason);

/// <summary>Tries everything that this process needs to serve a partition.</summary>
/// <param name="services">What the partitions share.</param>
/// <param name="level">The level of the book.</param>
/// <param name="agreement">The plugins of the cluster; null outside of one.</param>
/// <param name="readModels">The program's read models.</param>
/// <param name="calls">Limits the time of each step.</param>
internal sealed class NodeProbe(
    PartitionServices services, CurrentLevel level, BookAgreement? agreement, ReadModels readModels, BoundedCall calls)
{
    private Task _writing = Task.CompletedTask;

    /// <summary>Where the records are stored, which tells a book from a copy with the same id; null if that is not known.</summary>
    public string? Location { get; private set; }

    /// <summary>Where the read models of a spread book are stored; null if they are not shared, or that is not known.</summary>
    public string? SinkLocation { get; private set; }

    /// <returns>The first problem found; null if there is none.</returns>
    [Unsupervised("The call is bounded and awaited. Its task is kept only for the cleanup.")]
    public async Task<NodeProblem?> RunAsync(StoredBook book, CancellationToken stopping)
    {
        if ((services.Stop() ?? await calls.TryAsync(token => ReadAsync(book, token), stopping).ConfigureAwait(false)) is { } records)
            return level.IsTooNew ? Unfit(records) : new(Impairment.Coordinator, $"It cannot use the book's records: {Text(records)}");
        if (await calls.TryAsync(token => _writing = StoreRehearsal.ProbeAsync(book.Ledgers, token), stopping).ConfigureAwait(false)
            is { } ledgers)
            return new(Impairment.Ledgers, $"It cannot write to the ledger store: {Text(ledgers)}");
        if (await calls.TryAsync(LoadPluginsAsync, stopping).ConfigureAwait(false) is { } plugins)
            return plugins is TimeoutException or DaybookException { IsTransient: true }
                ? new(Impairment.Ledgers, $"It cannot read the book's plugins: {Text(plugins)}")
                : Unfit(plugins);
        return await TryReadModelsAsync(stopping).ConfigureAwait(false);
    }

    /// <summary>The last step alone, which writes nothing.</summary>
    public async Task<NodeProblem?> TryReadModelsAsync(CancellationToken stopping)
    {
        var failure = await calls.TryAsync(ReadCheckpointAsync, stopping).ConfigureAwait(false);
        return services.Readiness.Refusal is { } refusal ? Unfit(refusal)
            : failure is null ? null : new(Impairment.ReadModels, $"It cannot reach its read models: {Text(failure)}");
    }

    /// <summary>Gives an interrupted probe a moment to delete its ledger.</summary>
    public Task CleanUpAsync() => calls.EndsWithinAsync(_writing, ServingTimes.Round, CancellationToken.None);

    private static NodeProblem Unfit(Exception why) => new(Impairment.Program, $"Its program cannot run the book: {Text(why)}");

    private static string Text(Exception why) => $"{why.Message.TrimEnd('.')}.";

    /// <summary>Fails for a book that has ended, so that nothing is written to its store.</summary>
    private async Task ReadAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (!services.Ownership.IsWhole && book.Coordinator is ILocatedCoordinator located)
            Location = await located.LocateAsync(cancellationToken).ConfigureAwait(false);
        await BookSuccession.ReadHereAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        await level.RefreshAsync(cancellationToken).ConfigureAwait(false);
    }

    private Task LoadPluginsAsync(CancellationToken cancellationToken) =>
        agreement?.ReachAsync(considers: false, cancellationToken).AsTask() ?? Task.CompletedTask;

    /// <summary>Checkpoints have connections of their own. Busy queries or projections would follow the partitions to any node.</summary>
    private async Task ReadCheckpointAsync(CancellationToken cancellationToken)
    {
        await readModels.Opening.TriedAsync(cancellationToken).ConfigureAwait(false);
        if (readModels.Opened() is not { Projections: [{ Writer: var writer }, ..], Sink: IRollbackAwareSink sink })
            return;
        await sink.ReadCheckpointsAsync([new(writer.Projection, writer.Build, default)], cancellationToken).ConfigureAwait(false);
        if (!services.Ownership.IsWhole && sink is ILocatedSink located)
            SinkLocation ??= await located.LocateAsync(cancellationToken).ConfigureAwait(false);
    }
}
