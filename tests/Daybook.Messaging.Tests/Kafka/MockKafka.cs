using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace Daybook.Messaging.Tests.Kafka;

/// <summary>
/// The cluster of one server that librdkafka has for tests. It speaks Kafka's protocol on a port of the loopback address and keeps topics
/// and transactions, but does not refuse a producer because a later one has its transactional id.
/// </summary>
public sealed class MockKafka : IDisposable
{
    private const string Library = "librdkafka";
    private const int Server = 1;

    private readonly nint _client;
    private readonly nint _cluster;

    static MockKafka()
    {
        Confluent.Kafka.Library.Load(); // chooses the file that fits this machine
        NativeLibrary.SetDllImportResolver(typeof(MockKafka).Assembly, (name, _, _) => name == Library ? Loaded() : 0);
    }

    public MockKafka()
    {
        _client = rd_kafka_new(0, rd_kafka_conf_new(), new byte[512], 512);
        _cluster = rd_kafka_mock_cluster_new(_client, Server);
        Servers = Marshal.PtrToStringUTF8(rd_kafka_mock_cluster_bootstraps(_cluster))!;
    }

    /// <summary>What clients connect to.</summary>
    internal string Servers { get; }

    internal void Create(string topic, int partitions) => Check(rd_kafka_mock_topic_create(_cluster, Utf8(topic), partitions, 1));

    /// <summary>Cuts all connections and takes no new ones, until <see cref="Up"/>.</summary>
    internal void Down() => Check(rd_kafka_mock_broker_set_down(_cluster, Server));

    internal void Up() => Check(rd_kafka_mock_broker_set_up(_cluster, Server));

    /// <summary>Answers the next requests of a kind with an error.</summary>
    internal void Refuse(short request, Confluent.Kafka.ErrorCode error, int count = 1) =>
        rd_kafka_mock_push_request_errors_array(_cluster, request, count, [.. Enumerable.Repeat((int)error, count)]);

    internal void StopRefusing(short request) => rd_kafka_mock_clear_request_errors(_cluster, request);

    /// <summary>Answers all requests for the metadata of a topic with an error.</summary>
    internal void Refuse(string topic, Confluent.Kafka.ErrorCode error) => rd_kafka_mock_topic_set_error(_cluster, Utf8(topic), (int)error);

    public void Dispose()
    {
        rd_kafka_mock_cluster_destroy(_cluster);
        rd_kafka_destroy(_client);
    }

    private static nint Loaded() => NativeLibrary.Load(
        Process.GetCurrentProcess().Modules.Cast<ProcessModule>()
            .First(m => m.ModuleName.Contains(Library, StringComparison.Ordinal)).FileName);

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text + '\0');

    private static void Check(int error) => Assert.Equal(0, error);

    [DllImport(Library)]
    private static extern nint rd_kafka_conf_new();

    [DllImport(Library)]
    private static extern nint rd_kafka_new(int type, nint config, byte[] error, nint errorSize);

    [DllImport(Library)]
    private static extern void rd_kafka_destroy(nint client);

    [DllImport(Library)]
    private static extern nint rd_kafka_mock_cluster_new(nint client, int servers);

    [DllImport(Library)]
    private static extern void rd_kafka_mock_cluster_destroy(nint cluster);

    [DllImport(Library)]
    private static extern nint rd_kafka_mock_cluster_bootstraps(nint cluster);

    [DllImport(Library)]
    private static extern int rd_kafka_mock_topic_create(nint cluster, byte[] topic, int partitions, int replicas);

    [DllImport(Library)]
    private static extern int rd_kafka_mock_broker_set_down(nint cluster, int server);

    [DllImport(Library)]
    private static extern int rd_kafka_mock_broker_set_up(nint cluster, int server);

    [DllImport(Library)]
    private static extern void rd_kafka_mock_push_request_errors_array(nint cluster, short request, nint count, int[] errors);

    [DllImport(Library)]
    private static extern void rd_kafka_mock_clear_request_errors(nint cluster, short request);

    [DllImport(Library)]
    private static extern void rd_kafka_mock_topic_set_error(nint cluster, byte[] topic, int error);
}
