using System.Runtime.CompilerServices;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>An open book as its checks read it: through the owners of its partitions, wherever they run.</summary>
/// <param name="Models">What is registered.</param>
/// <param name="Partitions">Where requests go.</param>
/// <param name="StorageAsync">Waits for the stores.</param>
/// <param name="Scheduler">Runs the work.</param>
/// <param name="Time">The clock.</param>
internal sealed record CheckedBook(
    CurrentModel Models, IPartitionClient Partitions, Func<CancellationToken, ValueTask<StoredBook>> StorageAsync,
    Scheduler Scheduler, TimeProvider Time)
{
    private const int RecordsAtOnce = 512;

    /// <summary>Where the checks leave what they find.</summary>
    public CheckFindings Findings { get; init; } = new();

    /// <summary>The partitions of this process; null in a tool.</summary>
    public PartitionServices? Node { get; init; }

    /// <summary>Whether this process belongs to a spread book, and other processes have all partitions at the moment.</summary>
    public Func<bool> IsServedByOthers { get; init; } = static () => false;

    /// <summary>Returns the members of a spread book, with null for one that has not reported yet. None in any other book.</summary>
    public Func<IReadOnlyList<CheckedMember?>> Members { get; init; } = static () => [];

    /// <summary>Receives the progress of long checks.</summary>
    public required ILogger Logger { get; init; }

    /// <summary>How long the application's code may run for one event.</summary>
    public required TimeSpan HandlerTimeout { get; init; }

    public IEnumerable<PartitionId> All => Partitions.Map.All;

    public async ValueTask<ICoordinator> CoordinatorAsync(CancellationToken cancellationToken) =>
        (await StorageAsync(cancellationToken).ConfigureAwait(false)).Coordinator;

    public ProgressMeter NewMeter(string operation, string unit) => new(Logger, Time, operation, unit) { Observer = new Heartbeats() };

    /// <summary>The streams of a category. Only the first few are cheap.</summary>
    public IAsyncEnumerable<StreamId> StreamsAsync(string category, CancellationToken cancellationToken) =>
        Partitions.StreamsAsync($"{category}/", cancellationToken).Select(summary => summary.Stream);

    /// <summary>Every committed event that is stored, partition by partition.</summary>
    public async IAsyncEnumerable<RecordedEvent> EventsAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var partition in All)
        {
            // A restored book may end in the middle of transactions, whose events appear when they are resolved.
            await ResolvePreparedAsync(partition, cancellationToken).ConfigureAwait(false);
            var range = await Partitions.RecordedRangeAsync(partition, cancellationToken).ConfigureAwait(false);
            for (var next = range.Start; next < range.End;)
            {
                var batch = await Partitions.ReadFeedAsync(partition, next, RecordsAtOnce, cancellationToken).ConfigureAwait(false);
                foreach (var recorded in batch.Events)
                    yield return recorded;
                next = batch.Next;
                Job.Heartbeat();
            }
        }
    }

    /// <summary>Waits for the transactions that a partition has prepared at this moment.</summary>
    public async Task ResolvePreparedAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var doubts = await Partitions.QueryAsync(new InDoubtQuery(partition, false), cancellationToken).ConfigureAwait(false);
        foreach (var open in doubts.Prepared)
            await Partitions.ResolvedAsync(partition, open.Id, cancellationToken).ConfigureAwait(false);
    }

    private sealed class Heartbeats : IProgress<long>
    {
        public void Report(long value) => Job.Heartbeat();
    }
}

/// <summary>What a member of a spread book has reported last.</summary>
/// <param name="Categories">The categories for which it has a state.</param>
/// <param name="Unique">Identifies its unique properties; null if it does not report them.</param>
/// <param name="Owns">Whether it owns a partition.</param>
internal sealed record CheckedMember(IReadOnlyList<string> Categories, IReadOnlyList<string>? Unique, Func<PartitionId, bool> Owns);
