using Daybook.Projections;
using Daybook.Servers.Histories;
using Daybook.Testing.Clusters;
using Daybook.Testing.Tests.Lives;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>One simulated run in which clients send commands and query every node, while nodes fail and the sink loses commits.</summary>
internal sealed class QueryCampaign
{
    public const int Commands = Clients * Steps;

    private const int Clients = 3, Steps = 25, Recent = 6, Ignored = -1;

    private readonly LossySink _database = new();
    private readonly List<Task> _queries = [];

    public CurrentQueryChecker Checker { get; } = new(Recent);

    /// <summary>How often the sink has lost events that it had shown.</summary>
    public int Losses { get; private set; }

    /// <summary>The highest epoch with which the build has written. It rises when the build moves.</summary>
    public long Epoch => _database.Now.Checkpoints.Values.Max(checkpoint => checkpoint.Epoch.Value);

    public static DaybookBuilder Builder(bool isByPartition)
    {
        var builder = new DaybookBuilder().AddHandlers(typeof(Bells));
        return isByPartition ? builder.AddProjection<NumbersByPartition, Chain>() : builder.AddProjection<Numbers, Chain>();
    }

    public static async Task<int[]> ReadAsync(IReadModel<Chain> model, string[] keys)
    {
        var found = await model.GetManyAsync(keys);
        return Array.ConvertAll(keys, key => found.GetValueOrDefault(key)?.Count ?? 0);
    }

    public void Run(int seed, bool isByPartition, ClusterSettings settings) =>
        SimulatedCluster.Run(seed, Builder(isByPartition), RunAsync, settings with
        {
            SinkOf = (process, link) => new RemoteSink(_database, process, link, settings.Bug),
            TamperBetween = settings.Bug == ClusterBug.UncoveredPartition ? new IncompleteRounds().Frame : settings.TamperBetween,
        });

    private static Task PauseAsync(SimulatedCluster cluster, int mostMilliseconds) =>
        Task.Delay(TimeSpan.FromMilliseconds(cluster.Random.Next(mostMilliseconds)), cluster.Time);

    private async Task RunAsync(SimulatedCluster cluster)
    {
        var clients = cluster.RunClientsAsync(Clients, client => ActAsync(cluster, client));
        while (!clients.IsCompleted)
        {
            await PauseAsync(cluster, 4_000);
            LoseCommits(cluster.Random);
            QueryEverywhere(cluster);
        }
        await clients;
        await cluster.RestAsync();
        await Task.WhenAll(_queries);
    }

    /// <summary>A client does not wait for its queries, so it goes on while a node is frozen. The projection ignores some of its commands,
    /// which the runner passes without a write.</summary>
    private async Task ActAsync(SimulatedCluster cluster, int client)
    {
        for (var number = client * Steps; number < (client + 1) * Steps; number++)
        {
            var command = Bells.Any(cluster.Random, number);
            await Checker.SendAsync([.. Enumerable.Repeat($"{number}", command is RingBoth ? 2 : 1)],
                () => cluster.SendAsync(command).AsTask());
            if (cluster.Random.Next(3) == 0)
                await cluster.SendAsync(Bells.Any(cluster.Random, Ignored));
            QueryEverywhere(cluster);
            await PauseAsync(cluster, 800);
        }
    }

    private void LoseCommits(Random random)
    {
        var before = Shown();
        _database.Rewind(1 - (random.NextDouble() / 3));
        Losses += Shown() < before ? 1 : 0;

        int Shown() => _database.Now.Documents.Values.Sum(documents => documents.Count);
    }

    private void QueryEverywhere(SimulatedCluster cluster) => _queries.AddRange(cluster.Nodes.Select(QueryAsync));

    private async Task QueryAsync(SimulatedNode node, int number)
    {
        if (node is not { Book: { } book, Gone: var gone })
            return;
        try
        {
            await Checker.QueryAsync($"node {number}", keys => ReadAsync(book.ReadModel<Chain>(), keys)).WaitAsync(gone);
        }
        catch (OperationCanceledException) when (gone.IsCancellationRequested)
        {
        }
    }

    /// <summary>Counts the events of each command.</summary>
    [Projection("numbers")]
    private class Numbers : ChainProjection, IDocumentProjection<Chain>
    {
        IEnumerable<string> IDocumentProjection<Chain>.KeysOf(ProjectedEvent projected) =>
            projected.Body is Rang { Command: not Ignored } rang ? [$"{rang.Command}"] : [];
    }

    [Projection("numbers", Order = ProjectionOrder.ByPartition)]
    private sealed class NumbersByPartition : Numbers;
}
