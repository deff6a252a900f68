using Daybook.BookKeeper;
using Daybook.Orleans.Tests.Grains;
using Daybook.Postgres;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Postgres;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>What both providers do on every store. The other parts of this class have the tests.</summary>
public abstract partial class ProviderTests(SharedServer<GrainSilos> shared)
{
    private GrainSilos? _silos;

    protected GrainSilos Silos => _silos!;

    private LossyBook Lossy => Silos.Get<LossyBook>();

    protected static string NewKey() => $"{Guid.NewGuid():N}";

    protected async Task<GrainSilos> StartAsync() => _silos = await shared.StartedAsync();

    protected async Task<ISingleTallyGrain> TallyAsync(string? key = null) =>
        (await StartAsync()).Grains.GetGrain<ISingleTallyGrain>(key ?? NewKey());

    protected async Task<ISingleNoteGrain> NoteAsync(string? key = null) =>
        (await StartAsync()).Grains.GetGrain<ISingleNoteGrain>(key ?? NewKey());

    protected ValueTask<List<RecordedEvent>> ReadAsync(StreamId stream) => Silos.Book.Streams.ReadAsync(stream).ToListAsync();
}

[Soak]
public sealed class PostgresProviderTests(PostgresProviderTests.Shared shared)
    : ProviderTests(shared), IClassFixture<PostgresProviderTests.Shared>
{
    public sealed class Shared() : SharedServer<GrainSilos>(StartAsync), IAsyncLifetime
    {
        private static async Task<GrainSilos> StartAsync()
        {
            var postgres = await PostgresServer.StartAsync();
            var silos = new GrainSilos { Store = postgres };
            await silos.AddAsync(book => book.UsePostgres(postgres.ConnectionString, options => options with { RequiresFsync = false }));
            return silos;
        }
    }
}

/// <summary>The grains run on a silo that does not host the book. Two others do, on BookKeeper.</summary>
[Soak]
public sealed class MixedClusterProviderTests(MixedClusterProviderTests.Shared shared)
    : ProviderTests(shared), IClassFixture<MixedClusterProviderTests.Shared>
{
    public sealed class Shared() : SharedServer<GrainSilos>(StartAsync), IAsyncLifetime
    {
        private static async Task<GrainSilos> StartAsync()
        {
            var bookies = await BookieCluster.StartAsync(bookies: 2);
            var silos = new GrainSilos { Store = bookies };
            await silos.AddClientAsync();
            for (var i = 0; i < 2; i++)
                await silos.AddAsync(book => book.UseBookKeeper(bookies.ConnectString).OnSilos().TrustNetwork(OrleansPorts.Silo));
            return silos;
        }
    }
}
