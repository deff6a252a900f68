using System.Reflection;
using System.Text.Json.Nodes;
using Daybook.Cli.Tests.Importing.Parcels;
using Daybook.Embedded;
using Daybook.Servers.Debian;
using Npgsql;

namespace Daybook.Cli.Tests.Importing;

public sealed partial class MartenImportTests
{
    /// <summary>The mapping file can bring back each way in which an import has changed states.</summary>
    public enum ImportBug { None, OneClassPerAlias, KeepsTypeNames, JoinsRestarted, DropsTombstones, KeepsDeleted }

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.TryParse(Environment.GetEnvironmentVariable("DAYBOOK_SEEDS"), out var n) ? n : Tier.Size(2, 100))];

    [SkippableTheory(typeof(MissingToolException)), Integration, MemberData(nameof(Seeds))]
    public async Task Random_store_gives_the_states_of_Marten(int seed)
    {
        var differences = await DifferencesAsync(seed, ImportBug.None);
        Assert.True(differences is [], string.Join(Environment.NewLine, differences));
    }

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(ImportBug.OneClassPerAlias)]
    [InlineData(ImportBug.KeepsTypeNames)]
    [InlineData(ImportBug.JoinsRestarted)]
    [InlineData(ImportBug.DropsTombstones)]
    [InlineData(ImportBug.KeepsDeleted)]
    public async Task Random_stores_find_a_seeded_bug(ImportBug bug)
    {
        for (var seed = 1; await DifferencesAsync(seed, bug) is []; seed++)
            Assert.True(seed < 100, "No seed has found it.");
    }

    /// <summary>Imports a growing store three times. Only a change to the past may fail a run, and a new book must then succeed.</summary>
    private async Task<List<string>> DifferencesAsync(int seed, ImportBug bug)
    {
        var random = new Random(seed);
        var schema = $"random_{seed}_{(int)bug}";
        var settings = ParcelSettings.Draw(random);
        await using var marten = await StoreAsync(schema, settings.ApplyTo);
        var history = new ParcelHistory(marten, settings, random);
        var differences = new List<string>();
        DeleteBook();
        for (var run = 0; run < 3 && differences is []; run++)
        {
            var changes = history.Changes;
            var disturbances = run == 0 ? 10 : random.Next(3);
            for (var step = 0; step < 12; step++)
            {
                await history.AppendAsync();
                if (step < disturbances)
                    await history.DisturbAsync();
            }
            await MapParcelsAsync(schema, bug);
            if (await ImportAsync(schema) is (not 0, var output, var error))
            {
                if (bug == ImportBug.JoinsRestarted) // the tool refuses to join streams of two aggregates
                    break;
                Assert.True(run > 0 && history.Changes > changes, $"{settings}, run {run}: {output}{error}");
                DeleteBook();
                await ImportsAsync(schema);
            }
            await using var book = await OpenParcelsAsync();
            foreach (var parcel in history.Parcels)
            {
                var expected = TextOf(await history.StateAsync(parcel));
                if (await ReadParcelAsync(book, parcel) is var actual && actual != expected)
                    differences.Add($"{settings}, run {run}: {parcel} is {expected} in Marten, and {actual} in the book");
            }
        }
        return differences;
    }

    /// <summary>Completes the tool's proposal, as an operator who knows the classes would. It decides nothing unasked.</summary>
    private async Task MapParcelsAsync(string schema, ImportBug bug)
    {
        await AgeAsync(schema);
        File.Delete(_folder["map"]);
        Assert.Equal(1, (await ImportAsync(schema)).Code);
        var map = await ReadMapAsync();
        var classes = await ClassesAsync(schema, "to_jsonb(e) ->> 'is_skipped' is distinct from 'true'");
        Fill(map["events"], key => NameOfEvent(classes.GetValueOrDefault(key) ?? key, bug));
        Fill(map["streams"], key =>
            key.EndsWith("(before restart)", StringComparison.Ordinal) && bug != ImportBug.JoinsRestarted
                ? "old/{scope}{id}" : "parcel/{scope}{id}");
        Fill(map["members"], key => key.StartsWith("key", StringComparison.Ordinal) ? key : string.Concat(key.Split('_', '-')));
        Fill(map["types"], key => key.Contains(nameof(Courier), StringComparison.Ordinal) ? "courier" : "(omit)");
        map["unwrapCollections"] = map.ContainsKey("unwrapCollections");
        map["keepTypeNames"] = bug == ImportBug.KeepsTypeNames;
        map["keepStreams"] = bug == ImportBug.KeepsDeleted ? new JsonArray("*") : null;
        await File.WriteAllTextAsync(_folder["map"], map.ToJsonString());

        static void Fill(JsonNode? section, Func<string, string> valueOf)
        {
            foreach (var key in section?.AsObject().Select(entry => entry.Key).ToList() ?? [])
                section![key] = valueOf(key);
        }
    }

    private static string NameOfEvent(string stored, ImportBug bug) => typeof(Parcel).GetMethods().Where(method => method.Name == "Apply")
        .Select(method => method.GetParameters()[0].ParameterType)
        .FirstOrDefault(type => stored.Contains($"{type.FullName},", StringComparison.Ordinal))
        ?.GetCustomAttribute<EventTypeAttribute>()!.Name switch
        {
            "parcel.weighed.v1" when bug == ImportBug.OneClassPerAlias => "parcel.weighed.v2",
            "parcel.tombstone" when bug == ImportBug.DropsTombstones => "(omit)",
            var name => name ?? "parcel.compacted",
        };

    /// <summary>One class of each alias.</summary>
    private async Task<Dictionary<string, string>> ClassesAsync(string schema, string where)
    {
        await using var source = NpgsqlDataSource.Create((await postgres.StartedAsync()).ConnectionString);
        await using var command =
            source.CreateCommand($"select type, min(mt_dotnet_type) from {schema}.mt_events e where {where} group by 1");
        await using var rows = await command.ExecuteReaderAsync();
        var classes = new Dictionary<string, string>();
        while (await rows.ReadAsync())
            classes[rows.GetString(0)] = rows.GetString(1);
        return classes;
    }

    /// <summary>Spares the import its wait at a recent gap in the numbers.</summary>
    private Task AgeAsync(string schema) =>
        ExecuteAsync($"update {schema}.mt_events set timestamp = timestamp - interval '1 day' where timestamp > now() - interval '1 hour'");

    private void DeleteBook()
    {
        if (Directory.Exists(_folder["book"]))
            Directory.Delete(_folder["book"], recursive: true);
    }

    private static async Task<string> ReadParcelAsync(IDaybook book, ParcelId parcel)
    {
        try
        {
            return TextOf((await (parcel.Tenant is null ? book : book.ForTenant(parcel.Tenant)).ReadAsync<Parcel>(parcel.Key)).State?.Log);
        }
        catch (DaybookException error)
        {
            return error.Message;
        }
    }

    private static string TextOf(List<string>? log) => log is null ? "absent" : string.Join(" | ", log);

    private ValueTask<Book> OpenParcelsAsync() =>
        new DaybookBuilder().UseEmbedded(_folder["book"]).AddAggregate<Parcel>().Configure(o => o.Partitions = 2).OpenAsync();
}
