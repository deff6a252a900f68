using System.Text;
using System.Text.Json;
using Daybook.Embedded;
using Daybook.Orleans.Journals;
using Daybook.Orleans.Storage;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>The providers on a folder with one silo, and what does not depend on the store.</summary>
public sealed class FolderProviderTests(FolderProviderTests.Shared shared)
    : ProviderTests(shared), IClassFixture<FolderProviderTests.Shared>
{
    private static readonly GrainId s_starter = GrainId.Create("starter", "1");

    [Fact]
    public async Task Projection_and_reaction_get_the_events_of_a_grain_as_their_own_types()
    {
        var key = $"{Announce.Prefix}{NewKey()}";
        var tally = await TallyAsync(key);

        await tally.RaiseAsync([.. Ones(GrainSilos.SnapshotEvery), new Added(2, "hello"), new Bonus(3)]);

        await Wait.UntilAsync(async () => await Silos.Get<IReadModel<TallySum>>().GetAsync(key) is { Sum: 25 }, "the sum is projected");
        await Wait.UntilAsync(async () => (await (await NoteAsync(key)).ReadAsync()).Text == "hello", "the reaction has called a grain");
        await tally.ClearAsync();
        await Wait.UntilAsync(async () => await Silos.Get<IReadModel<TallySum>>().GetAsync(key) is null, "the sum is deleted");
        Assert.DoesNotContain(Silos.Log.Lines, line => line.Contains("No state takes", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Storage_works_while_the_silo_starts()
    {
        await StartAsync();
        Assert.Single(await ReadAsync(GrainStreams.StateOf(s_starter, "a")));
    }

    [Fact]
    public async Task Stored_form_and_names_of_streams_stay()
    {
        var (tally, note) = (await TallyAsync("golden/1"), await NoteAsync("golden/1"));
        await tally.RaiseAsync([.. Ones(GrainSilos.SnapshotEvery - 1), new Added(2)]);
        await tally.DeactivateAsync();
        await tally.ClearAsync();
        await note.WriteAsync(new Note { Text = "a" });

        var log = await ReadAsync(new StreamId("grain.tally/golden%2F1"));
        RecordedEvent[] stored =
        [
            log[^2], log[^1], (await ReadAsync(new StreamId("grain-snapshot/tally/golden%2F1")))[0],
            .. await ReadAsync(new StreamId("grain-state/note/golden%2F1/note")),
        ];
        const string Of = "\"$id\":\"1\",\"$type\":\"Daybook.Orleans.Tests.Providers.";
        var fold = GrainFolds.Of(await Silos.Get<GrainBook>().CatalogAsync(default), typeof(TallyGrain), typeof(Tally));
        var layout = $"{TypeLayout.HashOf(new Tally())}.0.{fold:x8}";
        Assert.Equal(
            [
                $$$"""orleans.event.v1 {"type":"test.added","data":{{{{Of}}}Added, Daybook.Orleans.Tests","Amount":2,"Note":""}}""",
                "orleans.log-cleared.v1 {}",
                $$"""orleans.snapshot.v1 {"at":{"version":20,"clearedAt":0,"command":"{{log[0].Metadata.CommandId}}"},"layout":""" +
                $$$""" "{{{layout}}}","state":{{{{Of}}}Tally, Daybook.Orleans.Tests","Sum":21}}""".TrimStart(),
                $$$"""orleans.state-written.v1 {"name":"note","data":{{{{Of}}}Note, Daybook.Orleans.Tests","Text":"a"}}""",
            ],
            stored.Select(e => $"{e.Type} {Encoding.UTF8.GetString(e.Data.Span)}"));
        Assert.Equal(
            $"grain.tally/{new string('k', 148)}#c90fbc52ad66784cc94b68b7cef8ab92",
            GrainStreams.LogOf(GrainId.Create("tally", new string('k', 300))).Value);
    }

    [Fact]
    public async Task Few_large_events_get_a_snapshot()
    {
        var tally = await TallyAsync();
        for (var i = 0; i < 7; i++)
            await tally.RaiseAsync([new Added(1, new string('x', 20_000))]);
        await tally.DeactivateAsync();

        Assert.Equal(7, (await tally.ViewAsync()).Sum);
        Assert.Single(await ReadAsync(GrainStreams.SnapshotsOf(tally.GetGrainId())));
    }

    [Fact]
    public async Task State_that_a_snapshot_would_change_is_made_of_all_its_events()
    {
        var tally = await TallyAsync();
        await tally.RaiseAsync([new Added(7, "hide"), .. Ones(GrainSilos.SnapshotEvery)]);
        await tally.DeactivateAsync();

        Assert.Equal(7, (await tally.ActivationAsync()).State.Hidden!.Reveal());
        Assert.Contains(Silos.Log.Lines, line => line.Contains("'Tally.Hidden._secret'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("\"layout\":\"", "\"layout\":\"other")]
    [InlineData("\"version\":20", "\"version\":21")]
    [InlineData("\"version\":20", "\"version\":")]
    [InlineData("\"Sum\":999", "\"Sum\":[]")]
    public async Task Snapshot_that_does_not_fit_is_ignored(string part, string changed)
    {
        var tally = await TallyAsync();
        var stream = GrainStreams.SnapshotsOf(tally.GetGrainId());
        await tally.RaiseAsync(Ones(GrainSilos.SnapshotEvery));
        await tally.DeactivateAsync();
        await tally.ViewAsync();
        var text = Encoding.UTF8.GetString(Assert.Single(await ReadAsync(stream)).Data.Span).Replace("\"Sum\":20", "\"Sum\":999");

        EventData[] wrong = [new("orleans.snapshot.v1", Encoding.UTF8.GetBytes(text.Replace(part, changed)))];
        await Silos.Book.Streams.AppendAsync(stream, ExpectedVersion.Any, wrong, new CommandId(Guid.NewGuid()));
        await tally.DeactivateAsync();

        Assert.Equal(TallyView.Settled(20, 20), await tally.ViewAsync());
    }

    [Fact]
    public async Task Personal_data_stay_out_of_snapshots_and_can_be_forgotten()
    {
        var tally = await TallyAsync();
        await tally.RaiseAsync([new Signed("Ada"), .. Ones(GrainSilos.SnapshotEvery)]);
        await tally.DeactivateAsync();
        Assert.Equal("Ada", (await tally.ActivationAsync()).State.Signature);

        await Silos.Get<IPersonalData>().ForgetAsync(GrainStreams.LogOf(tally.GetGrainId()));
        await tally.DeactivateAsync();

        Assert.Null((await tally.ActivationAsync()).State.Signature);
        Assert.Empty(await ReadAsync(GrainStreams.SnapshotsOf(tally.GetGrainId())));
    }

    [Fact]
    public async Task Event_of_a_type_that_the_program_lacks_fails_the_activation()
    {
        var tally = await TallyAsync();
        EventData[] gone = [new("orleans.event.v1", """{"type":"Gone.Event,Gone","data":{}}"""u8.ToArray())];
        await Silos.Book.Streams.AppendAsync(GrainStreams.LogOf(tally.GetGrainId()), ExpectedVersion.Any, gone, new(Guid.NewGuid()));

        await FailsAsync(ErrorCode.UnknownType, "'Gone.Event,Gone'", () => tally.ViewAsync());
    }

    [Fact]
    public async Task First_read_that_a_grain_does_not_wait_for_fails_its_call_and_ends_the_activation()
    {
        var hasty = (await StartAsync()).Grains.GetGrain<IHastyGrain>(NewKey());
        EventData[] gone = [new("orleans.event.v1", """{"type":"Gone.Event,Gone","data":{}}"""u8.ToArray())];
        await Silos.Book.Streams.AppendAsync(GrainStreams.LogOf(hasty.GetGrainId()), ExpectedVersion.Any, gone, new(Guid.NewGuid()));
        var first = await hasty.ActivationAsync();

        await FailsAsync(ErrorCode.UnknownType, "'Gone.Event,Gone'", hasty.WatchAsync);

        Assert.NotEqual(first, await hasty.ActivationAsync());
    }

    [Fact]
    public async Task States_of_one_name_in_two_providers_stay_apart()
    {
        var (note, read) = (await NoteAsync(), new GrainState<Note>());
        var (grain, cold) = (note.GetGrainId(), Silos.First.Services.GetRequiredKeyedService<IGrainStorage>("cold/1"));
        await note.WriteAsync(new Note { Text = "hot" });

        await cold.WriteStateAsync("note", grain, new GrainState<Note>(new Note { Text = "cold" }));

        await note.DeactivateAsync();
        await cold.ReadStateAsync("note", grain, read);
        Assert.Equal(("hot", "cold"), ((await note.ReadAsync()).Text, read.State!.Text));
        Assert.Equal(grain, GrainStreams.GrainOf(Assert.Single(await ReadAsync(new($"grain-state/note/{grain.Key}/note/cold%2F1")))));
    }

    [Fact]
    public async Task Client_of_Orleans_opens_the_events_of_grains()
    {
        var tally = await TallyAsync();
        await tally.RaiseAsync([new Added(2, "hello")]);
        var stored = Assert.Single(await ReadAsync(GrainStreams.LogOf(tally.GetGrainId())));
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleansClient(client => client.UseStaticClustering(Silos.Get<ILocalSiloDetails>().GatewayAddress.Endpoint));
        builder.AddDaybookClient(book => book.AddGrainStreams());
        using var host = builder.Build();

        var body = host.Services.GetRequiredService<GrainEventCodec>()
            .Open(JsonSerializer.Deserialize<GrainEvent>(stored.Data.Span, JsonSerializerOptions.Web)!);

        Assert.Equal(new Added(2, "hello"), body);
    }

    public sealed class Shared() : SharedServer<GrainSilos>(StartAsync), IAsyncLifetime
    {
        private static async Task<GrainSilos> StartAsync()
        {
            var folder = new TemporaryFolder();
            var silos = new GrainSilos { Store = folder };
            await silos.AddAsync(
                book => book.UseEmbedded(folder.Path).AddEvent<Signed>().AddProjection<TallySums, TallySum>().AddReaction<Announce>(),
                silo => silo.AddDaybookGrainStorage("cold/1").AddStartupTask(WriteAsync, ServiceLifecycleStage.RuntimeStorageServices));
            return silos;
        }

        private static Task WriteAsync(IServiceProvider services, CancellationToken cancellationToken) =>
            services.GetRequiredService<IGrainStorage>().WriteStateAsync("a", s_starter, new GrainState<Note>(new()), cancellationToken);
    }
}
