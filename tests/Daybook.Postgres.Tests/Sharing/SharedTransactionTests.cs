using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Testing.Compliance;
using Npgsql;

namespace Daybook.Postgres.Tests.Sharing;

/// <summary>Two projections on two partitions bring their batches at the same moment.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class SharedTransactionTests(SharedPostgres postgres) : IAsyncLifetime
{
    private const string Checkpoints = "select next_offset from daybook.checkpoints order by projection, partition";

    private readonly Sinks _sinks = new();
    private readonly Other _other = new();
    private PostgresProjections _sink = null!;
    private string _database = "";

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _sinks.DisposeAsync().AsTask();

    /// <summary>A transaction is given up when the machine stalls, so it is tried until one has been shared.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task F8_all_batches_are_written_in_one_transaction()
    {
        await StartAsync();
        var rounds = 0;

        await Wait.UntilAsync(
            async () =>
            {
                await Task.WhenAll(Write(rounds++));
                return await Sql.QueryAsync(_database, "select count(distinct xmin::text) from daybook.checkpoints") == "1";
            },
            "a transaction was shared");

        Assert.Equal($"{rounds} {rounds} {rounds} {rounds}", await Sql.QueryAsync(_database, Checkpoints));
        Assert.Equal(new Tally(2 * rounds, 2 * rounds), await _sink.ReadModel(new CountingProjection()).GetAsync("all"));
        Assert.Equal(new Tally(0, 2 * rounds), await _sink.ReadModel(_other).GetAsync("all"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task J8_event_that_fails_stops_only_its_own_projection_and_partition()
    {
        await StartAsync();
        _other.Before = projected => ArgumentOutOfRangeException.ThrowIfEqual(projected.Recorded.Position.Partition.Value, 0);

        var writes = Write(0);

        await Assert.ThrowsAsync<PoisonEventException>(() => writes[0]);
        await Task.WhenAll(writes[1..]);
        Assert.Equal("0 1 1 1", await Sql.QueryAsync(_database, Checkpoints));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F2_overtaken_owner_writes_nothing_and_the_others_write_once()
    {
        await StartAsync();
        await _sinks.Open(_database).Writer(new Other()).StartAsync(default, new Epoch(2));

        var writes = Write(0);

        Assert.Equal(ErrorCode.StaleEpoch, (await Assert.ThrowsAsync<DaybookException>(() => writes[0])).Code);
        await Task.WhenAll(writes[1..]);
        Assert.Equal("0 1 1 1", await Sql.QueryAsync(_database, Checkpoints));
        Assert.Equal(new Tally(0, 1), await _sink.ReadModel(_other).GetAsync("all"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F8_lost_commit_is_noticed_and_leaves_no_gap()
    {
        await StartAsync();
        await Task.WhenAll(Write(0));
        await Sql.ExecuteAsync(_database, "update daybook.checkpoints set next_offset = 0 where projection = 'other' and partition = 0");

        var writes = Write(1);

        Assert.Equal(ErrorCode.VersionMismatch, (await Assert.ThrowsAsync<DaybookException>(() => writes[0])).Code);
        await Task.WhenAll(writes[1..]);
        Assert.Equal("0 2 2 2", await Sql.QueryAsync(_database, Checkpoints));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task J8_code_that_does_not_return_holds_up_no_other_projection_or_partition()
    {
        await StartAsync();
        var open = new TaskCompletionSource();
        _other.Before = projected => (projected.Recorded.Position.Partition.Value == 0 ? open.Task : Task.CompletedTask).Wait();

        var writes = Write(0);
        await Task.WhenAll(writes[1..]).WaitAsync(Wait.Limit);

        Assert.Equal("0 1 1 1", await Sql.QueryAsync(_database, Checkpoints));
        open.SetResult();
        await writes[0];
        Assert.Equal(new Tally(0, 2), await _sink.ReadModel(_other).GetAsync("all"));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("lock table daybook.projection_other_v1")]
    [InlineData("lock table daybook.projection_other_v1 in share mode")]
    [InlineData("select from daybook.checkpoints where projection = 'other' for share")]
    public async Task J8_projection_that_waits_for_a_lock_holds_up_no_other(string locking)
    {
        await StartAsync();
        await using var holder = await Sql.ConnectAsync(_database);
        await holder.QueryAsync($"begin; {locking}");

        var writes = Write(0);
        await Task.WhenAll(writes[2..]).WaitAsync(Wait.Limit);

        Assert.Equal("0 0 1 1", await Sql.QueryAsync(_database, Checkpoints));
        await holder.QueryAsync("rollback");
        await Task.WhenAll(writes);
        Assert.Equal(new Tally(0, 2), await _sink.ReadModel(_other).GetAsync("all"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F8_load_that_failed_while_it_was_prepared_gives_no_projection_the_documents_of_another()
    {
        await StartAsync();
        await Task.WhenAll(Write(0));
        await Sql.ExecuteAsync(_database, "delete from daybook.projection_other_v1");
        for (var i = 0; i < 100; i++) // the pool's connections take turns, and each prepares a statement at its fifth use
        {
            await using var connection = await _sink.Database.OpenAsync(default);
            await using var load = connection.CreateCommand();
            load.CommandText = """select key, document from "daybook"."projection_other_v1" where key = any($1)""";
            load.Parameters.Add(new NpgsqlParameter<string[]> { TypedValue = ["\0"] }); // fails after parsing, as a timeout can
            await Assert.ThrowsAsync<PostgresException>(() => load.ExecuteNonQueryAsync());
        }

        await Task.WhenAll(Write(1, partitions: 1));

        Assert.Equal(new Tally(3, 3), await _sink.ReadModel(new CountingProjection()).GetAsync("all"));
        Assert.Equal(new Tally(0, 1), await _sink.ReadModel(_other).GetAsync("all"));
    }

    private IEnumerable<(IGroupedWriter Writer, int Partition)> Runs(int partitions = 2) =>
        from writer in new[] { _sink.Writer(_other), _sink.Writer(new CountingProjection()) }
        from partition in Enumerable.Range(0, partitions)
        select ((IGroupedWriter)writer, partition);

    private async Task StartAsync()
    {
        _sink = _sinks.Open(_database = await postgres.DatabaseAsync());
        foreach (var (writer, partition) in Runs())
            await writer.StartAsync(new PartitionId(partition), new Epoch(1));
    }

    /// <returns>The writes, in the order of <see cref="Checkpoints"/>.</returns>
    private Task[] Write(long first, int partitions = 2)
    {
        var gathered = new TaskCompletionSource();
        Task[] writes =
        [
            .. Runs(partitions).Select(run =>
                run.Writer.ApplyAsync(Batches.Of(run.Partition, 1, first, new Added(1, "all")), gathered.Task, default).AsTask()),
        ];
        gathered.SetResult();
        return writes;
    }

    [Projection("other")]
    private sealed class Other : IDocumentProjection<Tally>
    {
        internal Action<ProjectedEvent>? Before { get; set; }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Tally Apply(string key, Tally? document, ProjectedEvent projected)
        {
            Before?.Invoke(projected);
            return new Tally(0, (document?.Count ?? 0) + 1);
        }
    }
}
