using System.Globalization;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;
using Daybook.Projections;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Tests.Sqlite;

public sealed class StateReadModelTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_change_of_the_fold_gets_a_new_build_and_drops_the_old_one()
    {
        List<int> versions = [];
        foreach (var factor in new[] { 1, 2, 1 }) // one of the two changes lowers the version
        {
            await using var book = await new DaybookBuilder().UseEmbedded(_folder.Path).AddHandlers(typeof(Handlers))
                .AddUpcast<Weighed, WeighedInGrams>(old => new(old.Units * factor)).Configure(options => options.Partitions = 2)
                .AddReadModel<Sack>(repliesWait: true, index => index.By(sack => sack.Grams)).OpenAsync();
            versions.Add(book.Projections.Registered.Single().Version);

            await book.SendAsync(new Weigh("flour", 5), new CommandId(Guid.NewGuid()));

            Assert.Equal(5L * versions.Count * factor, await book.ReadModel<Sack>().Query().SumAsync(sack => sack.Grams));
            await Wait.UntilAsync(() => StoredVersions() == versions[^1].ToString(CultureInfo.InvariantCulture), "one build was left");
        }
        Assert.NotEqual(versions[0], versions[1]);
        Assert.Equal(versions[0], versions[2]);
    }

    [Fact]
    public async Task Build_by_partition_stays_for_a_rollback_until_the_upgrade_is_finalized()
    {
        var records = new MemoryCoordinator();
        var ledgers = new MemoryLedgerStore();
        await records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new(BookLevels.V06)));
        await using (var old = await OpenAsync(ProjectionOrder.ByPartition))
            await old.SendAsync(new Weigh("flour", 5), new CommandId(Guid.NewGuid()));

        await using (var upgraded = await OpenAsync(ProjectionOrder.Automatic))
        {
            Assert.Equal(5, await upgraded.ReadModel<Sack>().Query().SumAsync(sack => sack.Grams));
            await Wait.UntilAsync(() => upgraded.Projections.Status.All(each => each.State == ProjectionState.Running), "it caught up");
            Assert.Equal(2, StoredVersions()!.Split(',').Length);
            await upgraded.Admin.FinalizeUpgradeAsync();
        }

        await using var finalized = await OpenAsync(ProjectionOrder.Automatic);
        await Wait.UntilAsync(() => StoredVersions()!.Split(',').Length == 1, "the old build was dropped");

        ValueTask<Book> OpenAsync(ProjectionOrder order) => new DaybookBuilder().UseEmbedded(_folder.Path)
            .UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records)).AddHandlers(typeof(Handlers))
            .AddUpcast<Weighed, WeighedInGrams>(old => new(old.Units)).AddReadModel<Sack>(repliesWait: true, order: order).OpenAsync();
    }

    private string? StoredVersions()
    {
        using var connection = new SqliteConnection($"Data Source={_folder["read-models.db"]};Mode=ReadOnly;Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT group_concat(DISTINCT version) FROM daybook_checkpoints WHERE projection = 'sack'";
        return command.ExecuteScalar() as string;
    }

    [EventType("sack.weighed.v1")]
    public sealed record Weighed(int Units);

    [EventType("sack.weighed.v2")]
    public sealed record WeighedInGrams(long Grams);

    public sealed record Sack(long Grams)
    {
        public static Sack Create(WeighedInGrams e) => new(e.Grams);

        public Sack Apply(WeighedInGrams e) => new(Grams + e.Grams);
    }

    public sealed record Weigh(string Sack, int Units);

    public static class Handlers
    {
        public static Decision Handle(Weigh c, Sack? sack) => Decision.Emit(new Weighed(c.Units));
    }
}
