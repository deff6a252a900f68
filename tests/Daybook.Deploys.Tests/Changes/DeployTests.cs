using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Xunit.Abstractions;

namespace Daybook.Deploys.Tests.Changes;

public sealed class DeployServer() : SharedServer<PostgresServer>(() => PostgresServer.StartAsync()), IAsyncLifetime;

/// <summary>Each deploy is refused with a remedy, or ends with the results of a plain model.</summary>
[Integration]
public sealed class DeployTests(DeployServer server, ITestOutputHelper output) : IClassFixture<DeployServer>
{
    private const int ChangesPerBook = 8;

    /// <summary>For each topology and seed, the shuffled catalog is divided among several books.</summary>
    public static IEnumerable<object[]> Books =>
        from topology in Enum.GetValues<Topology>()
        from seed in Enumerable.Range(1, 2)
        from part in Enumerable.Range(0, Catalog.All.Chunk(ChangesPerBook).Count())
        select new object[] { topology, seed, part };

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(Topology.Replicas, "add reaction + add member to a command + add projection + add timer, rename state, reorder key")]
    [InlineData(Topology.Silos, "retype member of a state + add member to an event + remove member of a command, rename timer")]
    [InlineData(Topology.Silos, "reorder state parameters + retype projection, rename reaction")]
    [InlineData(Topology.Replicas, "replace member of an event, add member to an event and set it")]
    public async Task Chosen_changes_keep_the_results(Topology topology, string releases)
    {
        await using var campaign = await CreateAsync(topology, seed: 0);
        await campaign.StartAsync();

        foreach (var release in releases.Split(", "))
            await campaign.TryAsync(Catalog.Together([.. release.Split(" + ").Select(Catalog.Named)]));
    }

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [MemberData(nameof(Books))]
    public async Task All_changes_keep_the_results_in_any_order(Topology topology, int seed, int part)
    {
        var random = new Random(seed + (1000 * (int)topology));
        Change[] changes = [.. Catalog.All];
        random.Shuffle(changes);
        await using var campaign = await CreateAsync(topology, seed);
        await campaign.StartAsync();

        foreach (var change in changes.Chunk(ChangesPerBook).ElementAt(part))
        {
            var canStay = !change.BlocksOthers && change.Rule.Effect is Effect.Works or Effect.CommandsFail;
            await campaign.TryAsync(change, keeps: canStay && random.Next(2) == 0);
        }
    }

    /// <summary>The member is lost between the nodes, as it would be if an old owner dropped it.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task Seeded_loss_of_a_new_member_is_found()
    {
        var lost = new Member("int", "Bonus", "[property: JsonIgnore]", IsOptional: true);
        await using var campaign = await CreateAsync(Topology.Replicas, seed: 0);
        await campaign.StartAsync();

        await Assert.ThrowsAsync<WrongResultException>(() => campaign.TryAsync(new("lose a member", r => r with { CommandBonus = lost })));
    }

    private async Task<Campaign> CreateAsync(Topology topology, int seed)
    {
        var postgres = await server.StartedAsync();
        var database = $"d{Guid.NewGuid():N}";
        await postgres.QueryAsync($"create database {database}");
        return new(topology, postgres.ConnectionStringTo(database), seed, output);
    }
}
