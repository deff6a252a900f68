using System.Security.Cryptography.X509Certificates;
using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Security;
using Daybook.Orleans.Tests.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Security;

/// <summary>Replicas authenticate each other with the certificate in their book.</summary>
public sealed class SecuredReplicasTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Port_admits_only_the_certificate_of_the_book(bool spreads)
    {
        await using var replicas = new MemoryReplicas();
        var replica = await replicas.AddAsync(spreads);
        using var foreign = (await ReplicaSecret.EstablishAsync(new MemoryCoordinator(), Guid.NewGuid(), default)).Load();
        using var own = await CertificateAsync(replicas);

        Assert.False(await Caller.IsGreetedAsync(replica));
        Assert.False(await Caller.IsGreetedAsync(replica, tls: true));
        Assert.False(await Caller.IsGreetedAsync(replica, tls: true, foreign));
        Assert.True(await Caller.IsGreetedAsync(replica, tls: true, own));
        await Wait.UntilAsync(() => replicas.Log.Problems("ReplicaTls").Any(), "the refusal is logged");
        Assert.Single(replicas.Log.Problems("ReplicaTls"));
    }

    [Fact, Soak]
    public async Task Deleting_the_secret_rotates_it_and_fails_no_command()
    {
        await using var replicas = new MemoryReplicas();
        IHost[] hosts = [await replicas.AddAsync(spreads: true), await replicas.AddAsync(spreads: true)];
        using var clients = new Fillers(BookOf(hosts[1]), "a");
        using var old = await CertificateAsync(replicas);

        var record = await replicas.Coordinator.ReadAsync(BookKeys.ReplicaSecret);
        await replicas.Coordinator.DeleteAsync(BookKeys.ReplicaSecret, record!.Version);

        foreach (var host in hosts)
            await Wait.UntilAsync(async () => !await Caller.IsGreetedAsync(host, tls: true, old), "the old certificate is refused");
        Assert.False(await EvictsAsync(hosts[0], hosts[1])); // as it would after three probes, if the new connection is slow
        using var rotated = await CertificateAsync(replicas);
        Assert.True(await Caller.IsGreetedAsync(hosts[0], tls: true, rotated));
        await clients.ProgressAsync();
        await clients.VerifyAsync(BookOf(hosts[0]));
    }

    [Fact]
    public async Task Certificate_that_was_kept_for_a_new_id_is_replaced_after_a_while()
    {
        await using var replicas = new MemoryReplicas();
        var replica = await replicas.AddOwnerAsync();
        var trust = replica.Services.GetRequiredService<ReplicaTrust>();
        using var old = await CertificateAsync(replicas);
        var id = (await BookRollback.ReadIdAsync(replicas.Coordinator))!.Value;

        await ReplicaSecret.RelabelAsync(replicas.Coordinator, former: id, next: id, default);

        Assert.True(await Caller.IsGreetedAsync(replica, tls: true, old));
        Assert.EndsWith(""","inherited":true}""", await RecordAsync(), StringComparison.Ordinal);
        trust.Inheritance = TimeSpan.Zero;
        await Wait.UntilAsync(async () => !await Caller.IsGreetedAsync(replica, tls: true, old), "the old certificate is refused");
        Assert.DoesNotContain("inherited", await RecordAsync(), StringComparison.Ordinal);
        using var replaced = await CertificateAsync(replicas);
        Assert.True(await Caller.IsGreetedAsync(replica, tls: true, replaced));

        async Task<string> RecordAsync() =>
            Encoding.UTF8.GetString((await replicas.Coordinator.ReadAsync(BookKeys.ReplicaSecret))!.Value.Span);
    }

    [Fact, Soak]
    public async Task TLS_of_the_application_works_in_addition()
    {
        using var certificate = (await ReplicaSecret.EstablishAsync(new MemoryCoordinator(), Guid.NewGuid(), default)).Load();
        await using var replicas = new MemoryReplicas();
        var owner = await replicas.AddOwnerAsync(UseTls);

        using var clients = new Fillers(BookOf(await replicas.AddReadyAsync(UseTls)), "a");

        await clients.VerifyAsync(BookOf(owner));
        Assert.Empty(replicas.Log.Problems("ReplicaCluster"));
        Assert.False(await Caller.IsGreetedAsync(owner));

        void UseTls(IServiceCollection services) => services.AddOrleans(silo => silo.UseTls(certificate, options =>
        {
            options.AllowAnyRemoteCertificate();
            options.OnAuthenticateAsClient = (_, client) => client.TargetHost = "silo";
        }));
    }

    [Fact]
    public async Task Copy_with_another_id_replaces_the_secret_and_no_copy_carries_it()
    {
        var (coordinator, production, copy) = (new MemoryCoordinator(), Guid.NewGuid(), Guid.NewGuid());
        var original = await ReplicaSecret.EstablishAsync(coordinator, production, default);
        Assert.Equal(original.Certificate, (await ReplicaSecret.EstablishAsync(coordinator, production, default)).Certificate);
        Assert.Matches($$"""^\{"format":1,"book":"{{production}}","certificate":"[^"]+"\}$""",
            Encoding.UTF8.GetString((await coordinator.ReadAsync("replicas/secret"))!.Value.Span));
        await coordinator.CreateAsync(BookKeys.Id, Encoding.ASCII.GetBytes($"{copy}"));

        var separate = await ReplicaSecret.EstablishAsync(coordinator, copy, default);

        Assert.NotEqual(original.Certificate, separate.Certificate);
        Assert.Equal(separate.Certificate, (await ReplicaSecret.EstablishAsync(coordinator, production, default)).Certificate);
        Assert.False(BookKeys.IsCarried(BookKeys.ReplicaSecret, CopyKind.Backup | CopyKind.Promotion | CopyKind.Repartition));
    }

    [Theory]
    [InlineData("""{"format":2}""", ErrorCode.NewerFormat)]
    [InlineData("""{"format":1}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":1,"certificate":"private0"}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":1,"certificate":private0}""", ErrorCode.Corrupted)]
    public void Unreadable_secret_is_an_error_that_does_not_quote_it(string stored, ErrorCode code)
    {
        var error = Assert.Throws<DaybookException>(() => ReplicaSecret.Parse(Encoding.UTF8.GetBytes(stored)).Load());

        Assert.Equal(code, error.Code);
        Assert.DoesNotContain("private0", error.ToString(), StringComparison.Ordinal);
    }

    private static async Task<bool> EvictsAsync(IHost voter, IHost other)
    {
        var table = (CoordinatorMembershipTable)voter.Services.GetRequiredService<IMembershipTable>();
        var found = await table.ReadRow(other.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress);
        var (entry, etag) = found.Members.Single();
        entry.Status = SiloStatus.Dead;
        return await table.UpdateRow(entry, etag, found.Version.Next());
    }

    private static async Task<X509Certificate2> CertificateAsync(MemoryReplicas replicas) =>
        ReplicaSecret.Parse((await replicas.Coordinator.ReadAsync(BookKeys.ReplicaSecret))!.Value.Span).Load();
}
