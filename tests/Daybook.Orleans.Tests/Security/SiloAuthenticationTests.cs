using System.Buffers.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;
using Daybook.Orleans.Security;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Grains;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Orleans.Tests.Replicas;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Security;

/// <summary>Silos authenticate each other with the certificate in their book.</summary>
public sealed class SiloAuthenticationTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Port_admits_only_the_certificate_of_the_book()
    {
        await using var cluster = await StartAsync(silos: 2);
        using var foreign = ReplicaSecret.New(Guid.NewGuid()).Load();
        using var own = ReplicaSecret.Parse((await cluster.Coordinator.ReadAsync(BookKeys.ReplicaSecret))!.Value.Span).Load();

        Assert.False(await Caller.IsGreetedAsync(cluster.Silos[1]));
        Assert.False(await Caller.IsGreetedAsync(cluster.Silos[1], tls: true));
        Assert.False(await Caller.IsGreetedAsync(cluster.Silos[1], tls: true, foreign));
        Assert.True(await Caller.IsGreetedAsync(cluster.Silos[1], tls: true, own));
    }

    [Theory, Soak]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Silo_does_not_start_among_those_of_another_book_or_of_none(bool haveBook)
    {
        await using var cluster = new MemoryCluster();
        var first = haveBook ? await cluster.AddAsync() : await cluster.AddPlainAsync();

        var refused = await Assert.ThrowsAsync<DaybookException>(() => cluster
            .AddAsync(book => book.UseLedgers(_ => new(new MemoryLedgerStore())).UseCoordinator(_ => new(new MemoryCoordinator())))
            .WaitAsync(Wait.Limit));

        Assert.Equal(ErrorCode.OtherBook, refused.Code);
        Assert.Contains("TrustNetwork(OrleansPorts.Silo)", refused.Message, StringComparison.Ordinal);
        Assert.Single(first.Services.GetRequiredService<IClusterMembershipService>().CurrentSnapshot.Members);
    }

    [Fact]
    public async Task Silos_are_open_to_the_last_release_until_the_upgrade_is_finalized_and_then_fail_no_command()
    {
        await using var cluster = await AtPreviousLevelAsync();
        IHost[] silos = [await cluster.AddAsync(), await cluster.AddAsync()];
        using var clients = new Fillers(BookOf(silos[1]), "a");
        Assert.True(await Caller.IsGreetedAsync(silos[0]));
        Assert.Null(await cluster.Coordinator.ReadAsync(BookKeys.ReplicaSecret));

        await BookOf(silos[0]).Admin.FinalizeUpgradeAsync();

        foreach (var silo in silos)
            await Wait.UntilAsync(async () => !await Caller.IsGreetedAsync(silo), "a plain connection is refused");
        await clients.ProgressAsync();
        await clients.VerifyAsync(BookOf(silos[0]));
    }

    [Fact, Soak]
    public async Task Finalizing_cuts_off_no_silo_without_the_book_and_closes_the_port_when_it_has_left()
    {
        await using var cluster = await AtPreviousLevelAsync();
        var silo = await cluster.AddAsync();
        var client = await cluster.AddClientSiloAsync();
        var members = silo.Services.GetRequiredService<Orleans.Partitions.BookSilos>();
        await Wait.UntilAsync(() => members.AnyWithoutBook() is not null, "the silo knows the other");

        await BookOf(silo).Admin.FinalizeUpgradeAsync();

        Assert.True((await silo.Services.GetRequiredService<ReplicaTrust>().CurrentAsync()).IsOpen);
        Assert.IsType<Outcome.Accepted>(await BookOf(client).SendAsync(new Fill("p", 1), new(Guid.NewGuid())));
        await cluster.RemoveAsync(client);
        await Wait.UntilAsync(async () => !await Caller.IsGreetedAsync(silo), "a plain connection is refused");
    }

    [Theory]
    [InlineData("Development", false)]
    [InlineData("Production", true)]
    public async Task Silo_without_the_book_joins_on_a_laptop_or_with_the_TLS_of_the_application(string environment, bool usesTls)
    {
        using var certificate = ReplicaSecret.New(Guid.NewGuid()).Load();
        await using var cluster = new MemoryCluster { Environment = environment, Services = usesTls ? UseTls : null };
        await cluster.AddAsync();

        var client = await cluster.AddClientSiloAsync();

        Assert.IsType<Outcome.Accepted>(await BookOf(client).SendAsync(new Fill("p", 1), new(Guid.NewGuid())));
        Assert.Null(await cluster.Coordinator.ReadAsync(BookKeys.ReplicaSecret));

        void UseTls(IServiceCollection services) => services.AddOrleans(silo => silo.UseTls(certificate, options =>
        {
            options.RemoteCertificateValidation = (remote, _, _) => remote.Thumbprint == certificate.Thumbprint;
            options.OnAuthenticateAsClient = (_, tls) => tls.TargetHost = "silo";
        }));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Client_gets_the_key_of_cursors_and_grains_need_no_tenant()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var cluster = await StartAsync(silos: 1, book => book.SeparateTenants().UsePurseTotals(postgres.ConnectionString));
        var silo = cluster.Silos[0].Services;
        foreach (var purse in new[] { "hidden-a", "hidden-b" })
            Assert.Equal(1, await silo.GetRequiredService<IGrainFactory>().GetGrain<IPurseGrain>(purse).ChangeAsync(1));
        var client = await cluster.ConnectAsync();

        using var inSilo = BookOf(cluster.Silos[0]).LeaveTenant();
        using var inClient = BookOf(client).LeaveTenant();
        var cursor = (await silo.GetRequiredService<IReadModel<PurseTotal>>().Query().PageAsync(1)).Next;
        var page = await client.Services.GetRequiredService<IReadModel<PurseTotal>>().Query().PageAsync(1, cursor);

        Assert.Equal(-1, Base64Url.DecodeFromChars(cursor).AsSpan().IndexOf("hidden"u8));
        Assert.Equal("hidden-b", Assert.Single(page.Items).Key);
    }

    private static async Task<MemoryCluster> AtPreviousLevelAsync()
    {
        var cluster = new MemoryCluster(book => book.Configure(options => options.FinalizeUpgradeAfter = null));
        await cluster.Coordinator.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V06)));
        return cluster;
    }
}
