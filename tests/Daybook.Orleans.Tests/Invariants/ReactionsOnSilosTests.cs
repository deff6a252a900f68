using System.Collections.Concurrent;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>Reactions run where their partitions are owned.</summary>
public sealed class ReactionsOnSilosTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task F2_silo_that_was_overtaken_during_a_reaction_records_nothing_and_reacts_to_nothing_more()
    {
        var sink = new MemoryProjections();
        await using var cluster = await MemoryCluster.StartAsync(
            silos: 1, book => book.UseProjectionSink(_ => new(sink)).AddReaction<Notes>());
        var book = MemoryCluster.BookOf(cluster.Silos[0]);
        for (var i = 1; i <= 5; i++)
            await book.SendAsync(new Fill("a", i), CommandId.From("fill", $"{i}"));
        await Notes.First.Task;

        var opening = cluster.OpenOutsideAsync().AsTask();
        for (var partition = 0; partition < 8; partition++)
            cluster.Coordinator.Expire($"partitions/{partition}", tellHolder: false);
        await using var other = await opening;
        await Wait.UntilAsync(() => Notes.Seen.Count == 6, "the next owner reacted to every event");
        Notes.Continue.SetResult();
        var (statuses, own) = (cluster.Silos[0].Services.GetRequiredService<IProjections>(), MemoryCluster.PartitionOf("a"));
        await Wait.UntilAsync(() => statuses.Status.All(status => status.Partition != own || status.State == ProjectionState.Stopped),
            "the silo's reaction has stopped");
        Assert.Equal([1, 1, 2, 3, 4, 5], Notes.Seen);
    }

    /// <summary>Notes what was filled in; the first note takes until the test lets it end.</summary>
    [Reaction("notes")]
    private sealed class Notes : IReaction
    {
        public static ConcurrentQueue<int> Seen { get; } = new();

        public static TaskCompletionSource First { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public static TaskCompletionSource Continue { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            Seen.Enqueue(((Changed)context.Event).By);
            if (First.TrySetResult())
                await Continue.Task;
        }
    }
}
