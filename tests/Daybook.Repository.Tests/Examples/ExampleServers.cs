using Daybook.Messaging.Tests.Kafka;
using Daybook.Messaging.Tests.Pulsar;
using Daybook.Servers;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Nats;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Daybook.Servers.ZooKeeper;

namespace Daybook.Repository.Tests.Examples;

/// <summary>New servers of the kinds that a program uses, on free loopback ports.</summary>
internal sealed class ExampleServers : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly Stack<IAsyncDisposable> _started = [];
    private MockKafka? _kafka;
    private string? _postgres, _nats, _pulsar, _zooKeeper;

    /// <summary>Environment variables of the program, each as <c>NAME=value</c>.</summary>
    internal List<string> Variables { get; } = ["ASPNETCORE_URLS=http://127.0.0.1:0", "Daybook__Replicas__Address=127.0.0.1"];

    /// <summary>The source of the class <c>Local</c>, which has the addresses of the servers.</summary>
    internal string LocalClass() => $$"""
        static class Local
        {
            public const string Postgres = "{{_postgres}}", Nats = "{{_nats}}", Kafka = "{{_kafka?.Servers}}", ZooKeeper = "{{_zooKeeper}}";
            public const string Pulsar = "{{_pulsar}}";
            public const int SiloPort = {{_ports.Take()}}, GatewayPort = {{_ports.Take()}};
        }
        """;

    /// <summary>Starts them. Certificates and passwords go into the program's working folder.</summary>
    internal async Task StartAsync(ExampleProgram program, TemporaryFolder folder)
    {
        if (program.Has("Local.Postgres") || program.Has("UsePostgres"))
            _postgres = Keep(await PostgresServer.StartAsync(new() { Fsync = true })).ConnectionString;
        Variables.Add($"ConnectionStrings__daybook={_postgres}");
        if (program.Has("MapDaybook(")) // as with 'dotnet run'; elsewhere, a gateway needs a list and a policy
            Variables.Add("ASPNETCORE_ENVIRONMENT=Development");
        if (program.Has("Local.Nats"))
            _nats = Keep(await NatsServer.StartAsync()).Url;
        if (program.Has("Local.Kafka"))
        {
            _kafka = new MockKafka();
            _kafka.Create("shop-events", partitions: 8);
        }
        if (program.Has("Local.Pulsar"))
        {
            var pulsar = Keep(new FakePulsar());
            pulsar.Partitions["persistent://public/default/shop-events"] = 8;
            _pulsar = pulsar.Url.ToString();
        }
        if (program.Has("Local.ZooKeeper"))
            _zooKeeper = await StartZooKeeperAsync(program, folder);
        if (program.Has("Under.S3"))
            Variables.AddRange(await ExampleBuckets.CreateInS3Async(Keep(await ExampleBuckets.StartS3Async())));
        if (program.Has("Under.AzureBlobs"))
            Variables.Add(await ExampleBuckets.CreateInAzureAsync(Keep(await ExampleBuckets.StartAzuriteAsync())));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _started)
            await server.DisposeAsync();
        _kafka?.Dispose();
        _ports.Dispose();
    }

    private async Task<string> StartZooKeeperAsync(ExampleProgram program, TemporaryFolder folder)
    {
        if (!program.Has("BookKeeper"))
            return Keep(await ZooKeeperServer.StartAsync()).ConnectString;
        if (!program.Has("etc/bank/"))
            return Keep(await BookieCluster.StartAsync(3)).ConnectString;

        var cluster = Keep(await SecuredCluster.StartAsync(3));
        Directory.CreateDirectory(folder["etc/bank"]);
        folder.Write("etc/bank/host1.pem", cluster.Authority.IssuePem("silo"));
        folder.Write("etc/bank/authority.pem", cluster.Authority.Certificate.ExportCertificatePem());
        folder.Write("etc/bank/password", SecuredCluster.Password);
        return cluster.ConnectString;
    }

    private T Keep<T>(T server)
        where T : IAsyncDisposable
    {
        _started.Push(server);
        return server;
    }
}
