using System.Net;
using System.Net.Sockets;
using Daybook.BookKeeper;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Files;
using Daybook.Embedded.Store;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Testing.Faults;
using Daybook.ZooKeeper;

namespace Daybook.Compatibility.Tests.Forwarders;

/// <summary>Stores, coordinators and their clients as they were used with 0.1.0-preview.</summary>
public sealed class StorageTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Ledger_is_created_with_a_token_alone()
    {
        var (memory, token) = (new MemoryLedgerStore(), CancellationToken.None);
        var faulty = new FaultyLedgerStore(new MemoryLedgerStore());
        await using var embedded = await EmbeddedLedgerStore.OpenAsync(_folder.Path);

        await HasAsync(memory, await memory.CreateAsync(token));
        await HasAsync(memory, await ((ILedgerStore)memory).CreateAsync(token));
        await HasAsync(faulty, await faulty.CreateAsync(token));
        await HasAsync(embedded, await embedded.CreateAsync(token));

        static async Task HasAsync(ILedgerStore store, ILedgerWriter created) =>
            Assert.True((await store.OpenAsync(created.Id)).Metadata.IsEmpty);
    }

    [Fact]
    public async Task Coordinator_on_the_physical_file_system_keeps_its_records()
    {
        await using (var first = await LocalCoordinator.OpenAsync(_folder.Path, new PhysicalFileSystem(), CancellationToken.None))
            await first.CreateAsync("key", new byte[] { 7 });

        await using var second = await LocalCoordinator.OpenAsync(_folder.Path, null, CancellationToken.None);

        Assert.Equal([7], (await second.ReadAsync("key"))!.Value.ToArray());
    }

    [Fact]
    public void Physical_file_system_locks_a_folder()
    {
        using var held = new PhysicalFileSystem().Lock(_folder["LOCK"]);

        Assert.Equal(ErrorCode.AlreadyInUse, Assert.Throws<DaybookException>(() => new PhysicalFileSystem().Lock(_folder["LOCK"])).Code);
    }

    [Fact]
    public void Watched_is_a_record_of_value_and_change()
    {
        var change = Task.FromResult(new WatchEvent(default, "/node"));
        var watched = new Watched<int>(1, change);

        var (value, changed) = watched with { Value = 2 };

        Assert.Equal(2, value);
        Assert.Same(change, changed);
        Assert.Equal(new Watched<int>(Value: 1, Changed: change), watched);
    }

    [Fact]
    public async Task ZooKeeper_client_draws_from_the_given_random()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var (random, untouched) = (new Random(1), new Random(1));
        var options = new ZooKeeperOptions($"{silent.LocalEndpoint}") { Random = random, ConnectTimeout = TimeSpan.FromMilliseconds(100) };

        await Assert.ThrowsAsync<ZooKeeperException>(() => ZooKeeperClient.ConnectAsync(options));

        Assert.Same(random, options.Random);
        Assert.NotEqual(untouched.Next(), random.Next());
    }

    [Fact]
    public void BookKeeper_client_repeats_its_numbers_for_a_seed()
    {
        static long First(int seed) => new BookKeeperOptions(null!) { Random = new Random(seed) }.NewRandom().NextInt64();

        Assert.Equal(First(1), First(1));
        Assert.NotEqual(First(1), First(2));
    }
}
