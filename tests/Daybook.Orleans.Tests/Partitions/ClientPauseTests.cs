using System.Collections.Concurrent;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Silos;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A client controls a reaction that runs on silos.</summary>
public sealed class ClientPauseTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const string Name = "reaction:counting";

    private static readonly ConcurrentQueue<int> s_seen = [];

    [Fact, Soak]
    public async Task Client_pauses_rewinds_and_resumes_a_reaction_on_every_silo()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2, book => book.AddReaction<Counting>());
        var book = MemoryCluster.BookOf(await cluster.ConnectAsync());
        await FillAsync(1, 5);
        var sixth = await FillAsync(6, 1);
        await FillAsync(7, 4);
        await book.WaitUntilSettledAsync(Wait.Limit);

        var typo = await Assert.ThrowsAsync<DaybookException>(() => book.Admin.PauseConsumerAsync("counting").AsTask());
        await book.Admin.PauseConsumerAsync(Name, "Ticket 7");
        s_seen.Clear();
        await FillAsync(11, 10);
        var preview = await book.Admin.PreviewRewindAsync(Name, DateTimeOffset.MinValue);
        await book.Admin.RewindReactionAsync(preview);
        var atRewound = await book.Admin.PreviewRewindAsync(Name, sixth);
        await cluster.ReplaceAsync(cluster.Silos[1]);
        await book.WaitUntilSettledAsync(Wait.Limit);

        Assert.Equal((ErrorCode.UnknownType, 10, 0), (typo.Code, preview.Events, atRewound.Events));
        Assert.Equal("Ticket 7", Assert.Single(await book.Admin.ListPausedConsumersAsync()).Reason);
        Assert.Empty(s_seen);
        await book.Admin.ResumeConsumerAsync(Name);
        await book.WaitUntilSettledAsync(Wait.Limit);
        Assert.Equal(Enumerable.Range(1, 20), s_seen.Distinct().Order());

        async Task<Position> FillAsync(int first, int count)
        {
            var sent = Enumerable.Range(first, count).Select(i => book.SettleAsync(new Fill($"p{i}", i), CommandId.From("fill", $"{i}")));
            return Assert.IsType<Outcome.Accepted>((await Task.WhenAll(sent))[0]).Position;
        }
    }

    [Reaction("counting")]
    private sealed class Counting : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Changed;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            s_seen.Enqueue(((Changed)context.Event).By);
            return default;
        }
    }
}
