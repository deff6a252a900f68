using System.Net;
using Daybook.Core.Features;
using Daybook.Embedded;
using Daybook.Hosting;
using Daybook.Orleans.Tests.Replicas;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Storage;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>Silos with the providers start, stop and die.</summary>
[Soak]
public sealed class ProviderLifecycleTests
{
    [Theory]
    [InlineData("alone")]
    [InlineData("silos")]
    [InlineData("replicas")]
    public async Task Last_silo_stores_what_its_grains_write_while_it_stops(string kind)
    {
        var folder = new TemporaryFolder();
        await using var silos = new GrainSilos { Store = folder };
        await StartAsync();
        await ChangeAsync(silos.Grains);

        await silos.StopAsync(silos.First);
        await StartAsync();

        await ExpectChangesAsync(silos.Grains);

        Task StartAsync() => silos.StartAsync(
            builder => builder.AddDaybook(book => Join(book.UseEmbedded(folder.Path)).AddGrainStreams()), null, kind != "replicas");

        DaybookBuilder Join(DaybookBuilder book) => kind == "alone" ? book : kind == "silos" ? book.OnSilos() : book.OnReplicas();
    }

    [Fact]
    public async Task Silo_without_the_book_stores_what_its_grains_write_while_it_stops()
    {
        await using var silos = new GrainSilos();
        await silos.AddAsync(book => book.UseMemory().OnSilos().TrustNetwork(OrleansPorts.Silo));
        var client = await silos.AddClientAsync();
        await ChangeAsync(client.Services.GetRequiredService<IGrainFactory>());

        await silos.StopAsync(client);

        await ExpectChangesAsync(silos.Grains);
    }

    [Fact]
    public async Task Read_before_partitions_can_start_fails_and_one_in_a_startup_task_succeeds()
    {
        await using var silos = new GrainSilos();
        var (grain, early) = (GrainId.Create("starter", "1"), default(Exception));

        await silos.AddAsync(
            book => book.UseMemory().OnSilos().Configure(options => options.RequestTimeout = TimeSpan.FromSeconds(3)),
            silo => silo
                .AddStartupTask(
                    async (services, _) => early = await Record.ExceptionAsync(() => ReadAsync(services)),
                    ServiceLifecycleStage.ApplicationServices)
                .AddStartupTask((services, _) => ReadAsync(services))).WaitAsync(Wait.Limit);

        Assert.True(Assert.IsAssignableFrom<DaybookException>(early).IsTransient);

        Task ReadAsync(IServiceProvider services) =>
            services.GetRequiredService<IGrainStorage>().ReadStateAsync("a", grain, new GrainState<Note>());
    }

    [Fact]
    public async Task Silo_whose_book_lacks_the_streams_of_grains_does_not_start()
    {
        await using var silos = new GrainSilos();

        var refused = await Assert.ThrowsAsync<DaybookException>(
            () => silos.StartAsync(builder => builder.AddDaybook(book => book.UseMemory()), null));

        Assert.Contains("AddGrainStreams", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retention_drops_old_versions_of_a_state_and_keeps_the_state_and_its_etag()
    {
        var folder = new TemporaryFolder();
        await using var silos = new GrainSilos { Store = folder };
        await StartAsync();
        for (var i = 1; i <= 5; i++)
            await Note().WriteAsync(new Note { Text = $"{i}" });
        await RestartAsync();

        await silos.Get<IBookStatus>().ReadyAsync();
        await silos.Get<IBookHost>().Local!.Expiry!.WorkAsync(rests: false, default);
        await RestartAsync();

        var gone = await Assert.ThrowsAsync<DaybookException>(
            async () => await silos.Book.Streams.ReadAsync(GrainStreams.StateOf(Note().GetGrainId(), "note"), new(4)).ToListAsync());
        Assert.Equal(ErrorCode.Truncated, gone.Code);
        Assert.Equal("5", (await Note().ReadAsync()).Text);
        Assert.Equal("6", await Note().WriteAsync(new Note()));

        ISingleNoteGrain Note() => silos.Grains.GetGrain<ISingleNoteGrain>("kept");

        Task StartAsync() => silos.AddAsync(book => book.UseEmbedded(folder.Path)
            .WithRetention(r => r.Category<StoredGrainState>(Retention.Last(1)).Every = Timeout.InfiniteTimeSpan));

        async Task RestartAsync()
        {
            await silos.StopAsync(silos.First);
            await StartAsync();
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Kill_of_the_silo_that_owns_the_book_doubles_no_event_of_a_grain_or_its_projection_in_PostgreSQL()
    {
        var postgres = await PostgresServer.StartAsync();
        await using var silos = new GrainSilos { Store = postgres };
        await using var owner = await ReplicaProcess.StartAsync(postgres.ConnectionString, "grains");
        await owner.OwnsAsync(8);
        await silos.StartAsync(builder => builder.AddDaybook(book => book
            .UsePostgres(postgres.ConnectionString, options => options with { RequiresFsync = false })
            .OnReplicas(options => options.Address = IPAddress.Loopback).AddGrainStreams().AddProjection<TallySums, TallySum>()),
            silo => silo.Configure<SiloMessagingOptions>(options => options.ResponseTimeout = Wait.Limit), clusters: false);
        var (keys, confirmed, isKilled) = (Enumerable.Range(0, 16).Select(i => $"{Announce.Prefix}{i}").ToArray(), 0, false);

        var counts = Task.WhenAll(keys.Select(async key =>
        {
            var count = 0;
            for (var after = 0; after < 5; after += Volatile.Read(ref isKilled) ? 1 : 0, Interlocked.Increment(ref confirmed))
                await silos.Grains.GetGrain<ISingleTallyGrain>(key).RaiseAsync([new Added(++count)]);
            return count;
        }));
        await Wait.UntilAsync(() => Volatile.Read(ref confirmed) > 200 || counts.IsCompleted, "events are confirmed");
        await owner.Process.KillAsync();
        Volatile.Write(ref isKilled, true);

        foreach (var (key, count) in keys.Zip(await counts))
        {
            var tally = silos.Grains.GetGrain<ISingleTallyGrain>(key);
            Assert.Equal(count, (await tally.ViewAsync(refreshes: true)).Version);
            Assert.Equal(Enumerable.Range(1, count).Select(amount => new Added(amount)), await tally.EventsAsync(0, count));
            await Wait.UntilAsync(
                async () => (await silos.Get<IReadModel<TallySum>>().GetAsync(key))?.Sum == count * (count + 1) / 2,
                "the sum is projected");
        }
    }

    private static async Task ChangeAsync(IGrainFactory grains)
    {
        await grains.GetGrain<ISingleNoteGrain>("a").ChangeAsync("written at the end");
        await grains.GetGrain<ISingleTallyGrain>("a").RaiseAsync([new Added(3)], confirms: false);
    }

    private static async Task ExpectChangesAsync(IGrainFactory grains)
    {
        Assert.Equal("written at the end", (await grains.GetGrain<ISingleNoteGrain>("a").ReadAsync()).Text);
        Assert.Equal(TallyView.Settled(3, 1), await grains.GetGrain<ISingleTallyGrain>("a").ViewAsync());
    }
}
