using System.ComponentModel.DataAnnotations;
using Daybook.Postgres.Tables;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Tables;

/// <summary>Changes of some columns, and columns of enums.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class PartialRowTests(SharedPostgres postgres) : IAsyncLifetime
{
    private static readonly string[] s_columns = [nameof(Parcel.Weight), nameof(Parcel.Stage), nameof(Parcel.Note)];

    private readonly Sinks _sinks = new();

    public enum Stage : byte { Packed, Sent, Delivered }

    [Flags]
    public enum Marks : long { None = 0, Fragile = 1, Heavy = 1L << 40 }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _sinks.DisposeAsync();

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(1)]
    [InlineData(40)]
    [InlineData(400)]
    public async Task Random_changes_give_the_rows_of_a_model_however_they_are_cut_into_batches(int size)
    {
        var random = new Random(size);
        var model = new SortedDictionary<int, Parcel>();
        var (database, writer) = await StartAsync();
        for (var at = 0; at < Math.Max(60, 5 * size); at += size)
        {
            await writer.ApplyAsync(Batches.Of(at, [.. Enumerable.Range(0, size).Select(_ => NextChange(random, model, 2 + (size / 3)))]));

            Assert.Equal(
                string.Join(' ', model.Values.Select(row => $"{row.Id}|{row.Weight}|{(int)row.Stage}|{row.Note ?? "null"}")),
                await Sql.QueryAsync(database, "select id, weight, stage, note from daybook.projection_parcels_v1 order by id"));
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Enums_are_stored_as_their_numbers_and_are_not_added()
    {
        var (database, writer) = await StartAsync();
        var row = new Parcel(1, 2, Stage.Sent, null) { Marks = Marks.Fragile | Marks.Heavy };

        await writer.ApplyAsync(Batches.Of(0, RowChange.Add(row), RowChange.Set(row with { Id = 2, Stage = (Stage)200, Marks = null })));
        await writer.ApplyAsync(Batches.Of(2, RowChange.Add(row)));

        Assert.Equal("4|1|1099511627777|integer|bigint 2|200|null|integer|bigint", await Sql.QueryAsync(database,
            "select weight, stage, marks, pg_typeof(stage)::text, pg_typeof(marks)::text from daybook.projection_parcels_v1 order by id"));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(RowChangeKind.Set, "weight", "Choose from Weight, Stage, Note, Marks")]
    [InlineData(RowChangeKind.Add, nameof(Parcel.Id), "outside its key")]
    [InlineData(RowChangeKind.Delete, nameof(Parcel.Note), "Set them to null")]
    public async Task Column_that_cannot_be_changed_is_poison_with_the_remedy(RowChangeKind kind, string property, string remedy)
    {
        var (_, writer) = await StartAsync();
        var change = new RowChange<Parcel>(kind, new(1, 1, Stage.Sent, null)).Only(property);

        var poison = await Assert.ThrowsAsync<PoisonEventException>(() => writer.ApplyAsync(Batches.Of(0, change)).AsTask());

        Assert.Contains(remedy, poison.Message, StringComparison.Ordinal);
    }

    /// <summary>Makes a change, and applies it to the model.</summary>
    private static RowChange<Parcel> NextChange(Random random, SortedDictionary<int, Parcel> model, int keys)
    {
        var row = new Parcel(random.Next(keys), random.Next(100), (Stage)random.Next(3), random.Next(4) == 0 ? null : $"n{random.Next(9)}");
        if (random.Next(10) == 0)
        {
            model.Remove(row.Id);
            return RowChange.Delete(row);
        }
        var change = random.Next(2) == 0 ? RowChange.Add(row) : RowChange.Set(row);
        var isWhole = random.Next(4) == 0;
        var chosen = Array.FindAll(s_columns, _ => isWhole || random.Next(2) == 0);
        model[row.Id] = !model.TryGetValue(row.Id, out var old) ? row : new(
            row.Id,
            !chosen.Contains(nameof(Parcel.Weight)) ? old.Weight : change.Kind == RowChangeKind.Add ? old.Weight + row.Weight : row.Weight,
            chosen.Contains(nameof(Parcel.Stage)) ? row.Stage : old.Stage,
            chosen.Contains(nameof(Parcel.Note)) ? row.Note : old.Note);
        return isWhole ? change : change.Only(chosen);
    }

    private async Task<(string Database, IProjectionWriter Writer)> StartAsync()
    {
        var database = await postgres.DatabaseAsync();
        var writer = _sinks.Open(database).Writer(new Parcels());
        await writer.StartAsync(default, new Epoch(1));
        return (database, writer);
    }

    public sealed record Parcel([property: Key] int Id, int Weight, Stage Stage, string? Note)
    {
        public Marks? Marks { get; init; }
    }

    [Projection("parcels")]
    public sealed class Parcels : ITableProjection<Parcel>
    {
        public IEnumerable<RowChange<Parcel>> ChangesOf(ProjectedEvent projected) => [(RowChange<Parcel>)projected.Body];
    }
}
