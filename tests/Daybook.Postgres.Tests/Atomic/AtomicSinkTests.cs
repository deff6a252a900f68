using Daybook.Embedded;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Atomic;

/// <summary>Atomic projections of documents, on each sink.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class AtomicSinkTests(SharedPostgres postgres) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryProjections _memory = new();
    private string? _database;

    public static TheoryData<string> Sinks => ["memory", "sqlite", "postgres"];

    public static TheoryData<string> DurableSinks => ["sqlite", "postgres"];

    public void Dispose() => _folder.Dispose();

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks))]
    public async Task F8_queries_see_whole_transactions_once_also_after_a_restart(string sink)
    {
        var changes = 0;
        for (var start = 0; start < 2; start++)
        {
            await using var book = await OpenAsync<JarLevels>(sink);
            changes += await book.PourManyAsync(each: 10, book.TotalAsync);
            Assert.Equal(new JarLevel(0, changes), await book.TotalAsync());
            await Wait.UntilAsync(
                () => book.Projections.Status.Count(status => status is { State: ProjectionState.Running, Lag: 0 }) == JarBook.Partitions,
                "every partition was level");
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Build_by_partition_is_refused_once_its_projection_asks_for_an_order()
    {
        await using (var first = await OpenAsync<UnorderedJarLevels>("postgres"))
            await Wait.UntilAsync(() => first.Projections.Status.All(status => status.State == ProjectionState.Running), "it runs");
        var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await OpenAsync<OrdinaryJarLevels>("postgres"));
        Assert.Contains("stored build runs ByPartition", refusal.Message, StringComparison.Ordinal);
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Sinks)), Soak]
    public async Task It_parks_before_the_transaction_of_a_bad_event_until_that_event_is_skipped(string sink)
    {
        Position before, cursed;
        await using (var first = await OpenAsync<JarLevels>(sink)) // a read model that was never complete cannot be read
        {
            await first.BecomesAsync(ProjectionState.Running);
            await first.ShowsAsync(before = await first.PourAsync(0, 1, 5));
        }
        await using (var plain = await JarBook.In(_folder["book"]).OpenAsync())
            cursed = await plain.PourAsync(1, 2, JarLevels.Poison);
        await using (var book = await OpenAsync<JarLevels>(sink))
        {
            var halted = await Assert.ThrowsAsync<DaybookException>(() => book.ShowsAsync(cursed));
            await book.ShowsAsync(before);
            Assert.Equal((ErrorCode.PoisonEvent, new JarLevel(0, 2)), (halted.Code, await book.StaleTotalAsync()));
            foreach (var status in book.Projections.Status)
                book.Projections.Retry(JarLevels.Name, status.Partition);
            await book.BecomesAsync(ProjectionState.Parked);

            var parked = Assert.Single(book.Projections.Status, status => status.ParkedAt is not null).ParkedAt!;
            Assert.Equal("jar/j2", parked.Stream.Value);
            Assert.Throws<DaybookException>(() => book.Projections.Skip(JarLevels.Name, before));
            book.Projections.Skip(JarLevels.Name, parked.Position);
            await book.ShowsAsync(cursed);
            Assert.Equal((new JarLevel(-JarLevels.Poison, 3), 1), (await book.TotalAsync(), book.Projections.Status.Sum(s => s.Skipped)));
        }
        await using var again = await OpenAsync<JarLevels>(sink);
        await again.ShowsAllAsync();
        Assert.Equal(1, again.Projections.Status.Sum(status => status.Skipped));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(DurableSinks)), Soak]
    public async Task Change_to_the_order_by_command_needs_a_new_version(string sink)
    {
        await PourOnceAsync<UnorderedJarLevels>(sink);

        await ExpectRefusalAsync<JarLevels>(sink);

        Assert.Equal(new JarLevel(0, 4), await PourOnceAsync<UnorderedJarLevels>(sink));
        Assert.Equal(new JarLevel(0, 6), await PourOnceAsync<LaterJarLevels>(sink));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(DurableSinks)), Soak]
    public async Task Change_to_the_order_by_partition_needs_a_new_version(string sink)
    {
        await PourOnceAsync<JarLevels>(sink);

        await ExpectRefusalAsync<UnorderedJarLevels>(sink);

        Assert.Equal(new JarLevel(0, 4), await PourOnceAsync<JarLevels>(sink));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(DurableSinks)), Soak]
    public async Task Wait_after_the_sink_has_lost_its_commits_returns_when_they_are_back(string sink)
    {
        await using var book = await OpenAsync<JarLevels>(sink);
        var position = await book.PourAsync(0, 1, 5);
        await book.ShowsAllAsync();

        if (_database is not null)
        {
            await Sql.ExecuteAsync(_database,
                "delete from daybook.projection_jars_v1; delete from daybook.checkpoints; delete from daybook.positions");
        }
        foreach (var file in Directory.GetFiles(_folder.Path, "jars.db*"))
            File.Delete(file);

        await book.ShowsAsync(position);
        Assert.Equal(new JarLevel(0, 2), await book.TotalAsync());
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(DurableSinks)), Soak]
    public async Task Read_model_that_is_ahead_of_an_older_copy_of_the_book_is_refused(string sink)
    {
        await PourOnceAsync<JarLevels>(sink);
        foreach (var file in Directory.GetFiles(_folder["book"], "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(_folder["copy"], Path.GetRelativePath(_folder["book"], file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        await PourOnceAsync<JarLevels>(sink);
        Directory.Delete(_folder["book"], recursive: true);
        Directory.Move(_folder["copy"], _folder["book"]);

        await using (var book = await OpenAsync<JarLevels>(sink))
            Assert.Contains("beyond the head", (await book.BecomesAsync(ProjectionState.Parked)).Error, StringComparison.Ordinal);
        await using var later = await OpenAsync<JarLevels>(sink);
        Assert.Equal(ErrorCode.OtherBook, (await later.BecomesAsync(ProjectionState.Stopped)).Code);
    }

    private async Task<JarLevel> PourOnceAsync<TProjection>(string sink)
        where TProjection : JarLevels
    {
        await using var book = await OpenAsync<TProjection>(sink);
        var position = await book.PourAsync(0, 1, 5);
        await book.ReadAsync<Jar>("j1"); // returns when the participant has resolved
        await book.ShowsAsync(position);
        await book.ShowsAllAsync();
        return await book.TotalAsync();
    }

    private async Task ExpectRefusalAsync<TProjection>(string sink)
        where TProjection : JarLevels
    {
        var error = (await Assert.ThrowsAsync<DaybookException>(() => OpenAsync<TProjection>(sink))).Message;
        Assert.Contains("Its stored build runs", error, StringComparison.Ordinal);
        Assert.Contains("raise the Version", error, StringComparison.Ordinal);
    }

    private async Task<Book> OpenAsync<TProjection>(string sink)
        where TProjection : JarLevels
    {
        var builder = JarBook.In(_folder["book"]).AddProjection<TProjection, JarLevel>();
        return await (sink switch
        {
            "memory" => builder.UseProjectionSink(_ => new(_memory)),
            "sqlite" => builder.UseSqliteProjections(_folder["jars.db"]),
            _ => builder.UsePostgresProjections(_database ??= await postgres.DatabaseAsync()),
        }).OpenAsync();
    }
}
