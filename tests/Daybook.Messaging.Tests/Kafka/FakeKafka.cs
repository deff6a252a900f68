using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Daybook.Messaging.Tests.Brokers;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Tests.Kafka;

/// <summary>The requests that <see cref="FakeKafka"/> answers, with their numbers in Kafka's protocol.</summary>
public enum KafkaRequest
{
    Produce = 0,
    Fetch = 1,
    ListOffsets = 2,
    Metadata = 3,
    FindCoordinator = 10,
    SaslHandshake = 17,
    ApiVersions = 18,
    InitProducerId = 22,
    AddPartitionsToTxn = 24,
    EndTxn = 26,
    SaslAuthenticate = 36,
}

/// <summary>
/// A Kafka server with one topic, on a loopback port. It has what <see cref="MockKafka"/> lacks: it hides aborted messages, fences
/// producers, validates records and checks OAuth tokens. Comments name the files of apache/kafka that it follows.
/// </summary>
internal sealed class FakeKafka : IDisposable
{
    internal const string Topic = "events";
    private const int Node = 1;

    private static readonly Dictionary<KafkaRequest, int> s_versions = new()
    {
        [KafkaRequest.Produce] = 3, [KafkaRequest.Fetch] = 4, [KafkaRequest.ListOffsets] = 2, [KafkaRequest.Metadata] = 4,
        [KafkaRequest.FindCoordinator] = 1, [KafkaRequest.SaslHandshake] = 1, [KafkaRequest.ApiVersions] = 3,
        [KafkaRequest.InitProducerId] = 3, [KafkaRequest.AddPartitionsToTxn] = 0, [KafkaRequest.EndTxn] = 0,
        [KafkaRequest.SaslAuthenticate] = 0,
    };

    private readonly Lock _lock = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly FakeLog[] _logs = [.. Enumerable.Range(0, OutletBook.Partitions).Select(_ => new FakeLog())];
    private readonly Dictionary<string, Session> _sessions = [];

    internal FakeKafka()
    {
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _ = AcceptAsync();
    }

    /// <summary>The port that clients are told. Set it to that of a proxy.</summary>
    internal int Port { get; set; }

    internal string Servers => $"127.0.0.1:{Port}";

    /// <summary>The topic's <c>max.message.bytes</c>.</summary>
    internal int MaxMessageBytes { get; set; } = 1_048_588;

    internal bool IsCompacted { get; init; }

    /// <summary>The OAuth token that it accepts.</summary>
    internal string? Token { get; init; }

    /// <summary>ClientQuotaManager.java: a server stops reading from a client for as long as it has exceeded its quota.</summary>
    internal int BytesPerSecond { get; init; } = int.MaxValue;

    /// <summary>Chooses the error for a request, which then has no effect.</summary>
    internal Func<KafkaRequest, KafkaCode> Refuse { get; set; } = _ => KafkaCode.NoError;

    internal int Aborts { get; private set; }

    internal IReadOnlyList<Received> Read(int partition)
    {
        lock (_lock)
            return _logs[partition].Committed;
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var connection = client;
        client.NoDelay = true;
        try
        {
            for (var size = new byte[4]; ;)
            {
                await client.GetStream().ReadExactlyAsync(size);
                var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
                await client.GetStream().ReadExactlyAsync(frame);
                var request = new KafkaReader(frame);
                var kind = (KafkaRequest)request.Int16();
                request.Int16(); // the version, always the highest of s_versions
                var response = new KafkaWriter().Int32(request.Int32());
                request.Text(); // the client's id
                await Task.Delay(kind == KafkaRequest.Fetch ? 5 : (int)(1000L * frame.Length / BytesPerSecond));
                lock (_lock)
                    Answer(kind, request, response, Refuse(kind));
                await client.GetStream().WriteAsync(new KafkaWriter().Sized(response.ToArray()).ToArray());
            }
        }
        catch (IOException)
        {
        }
    }

    private KafkaWriter Answer(KafkaRequest kind, KafkaReader request, KafkaWriter response, KafkaCode code) => kind switch
    {
        KafkaRequest.ApiVersions => s_versions.Aggregate(response.Int16(0).Raw((byte)(s_versions.Count + 1)),
            (list, each) => list.Int16((int)each.Key).Int16(0).Int16(each.Value).Raw(0)).Int32(0).Raw(0),
        KafkaRequest.SaslHandshake => response.Int16(0).Int32(1).Text("OAUTHBEARER"),
        KafkaRequest.SaslAuthenticate => Authenticate(request, response),
        KafkaRequest.Metadata => Metadata(request, response.Int32(0), code),
        KafkaRequest.FindCoordinator => response.Int32(0).Code(code).Text("").Int32(Node).Text("127.0.0.1").Int32(Port),
        KafkaRequest.InitProducerId => InitProducer(request, response.Raw(0).Int32(0), code).Raw(0),
        KafkaRequest.AddPartitionsToTxn => AddPartition(request, response.Int32(0), code),
        KafkaRequest.EndTxn => response.Int32(0).Code(code == KafkaCode.NoError ? EndTransaction(request) : code),
        KafkaRequest.Produce => Produce(request, response, code).Int64(-1).Int32(0),
        KafkaRequest.ListOffsets => ListOffsets(request, response.Int32(0)),
        _ => Fetch(request, response.Int32(0)),
    };

    /// <summary>SaslServerAuthenticator.java</summary>
    private KafkaWriter Authenticate(KafkaReader request, KafkaWriter response) =>
        Encoding.ASCII.GetString(request.Take(request.Int32())).Contains($"auth=Bearer {Token}\u0001", StringComparison.Ordinal)
            ? response.Code(KafkaCode.NoError).Text("").Int32(0)
            : response.Code(KafkaCode.SaslAuthenticationFailed).Text("The token is invalid").Int32(0);

    /// <summary>KafkaApis.scala: a topic that is not in the server's cache yet is unknown, just like one that does not exist.</summary>
    private KafkaWriter Metadata(KafkaReader request, KafkaWriter response, KafkaCode code)
    {
        response.Int32(1).Int32(Node).Text("127.0.0.1").Int32(Port).Int16(-1).Text("cluster").Int32(Node);
        if (request.Int32() == 0)
            return response.Int32(0);
        var partitions = code == KafkaCode.NoError ? _logs.Length : 0;
        response.Int32(1).Code(code).Text(Topic).Raw(0).Int32(partitions);
        for (var partition = 0; partition < partitions; partition++)
            response.Int16(0).Int32(partition).Int32(Node).Int32(1).Int32(Node).Int32(1).Int32(Node);
        return response;
    }

    /// <summary>TransactionCoordinator.scala: a new epoch aborts the open transaction, and fences the earlier producer.</summary>
    private KafkaWriter InitProducer(KafkaReader request, KafkaWriter response, KafkaCode code)
    {
        request.Int8(); // tagged fields
        var id = Encoding.UTF8.GetString(request.Take(request.Unsigned() - 1));
        request.Take(12); // timeout and producer id
        _sessions.TryAdd(id, new Session(_sessions.Count));
        var session = _sessions[id];
        if (request.Int16() is >= 0 and var epoch && epoch != session.Epoch)
            code = KafkaCode.InvalidProducerEpoch;
        if (code == KafkaCode.NoError)
        {
            End(session, commits: false);
            session.Epoch++;
        }
        return response.Code(code).Int64(session.Producer).Int16(session.Epoch);
    }

    private KafkaWriter AddPartition(KafkaReader request, KafkaWriter response, KafkaCode code)
    {
        var session = SessionOf(request);
        var place = request.Place();
        if (code == KafkaCode.NoError)
            session?.Open = _logs[place.Partition];
        return response.Place(place).Code(session is null ? KafkaCode.InvalidProducerEpoch : code);
    }

    private KafkaCode EndTransaction(KafkaReader request)
    {
        if (SessionOf(request) is not { } session)
            return KafkaCode.InvalidProducerEpoch;
        var commits = request.Int8() == 1;
        End(session, commits);
        return session.HasCommitted == commits ? KafkaCode.NoError : KafkaCode.InvalidTxnState;
    }

    private KafkaWriter Produce(KafkaReader request, KafkaWriter response, KafkaCode code)
    {
        var session = _sessions[request.Text()];
        request.Take(6); // acks and timeout
        var place = request.Place();
        var batch = request.Take(request.Int32());
        var (result, offset) = code != KafkaCode.NoError ? (code, -1)
            : new KafkaReader(batch, start: 51).Int16() != session.Epoch ? (KafkaCode.InvalidProducerEpoch, -1)
            : session.Open?.Append(batch, MaxMessageBytes, IsCompacted) ?? (KafkaCode.InvalidTxnState, -1L);
        return response.Place(place).Code(result).Int64(offset);
    }

    private KafkaWriter ListOffsets(KafkaReader request, KafkaWriter response)
    {
        request.Take(5); // replica and isolation level
        var place = request.Place();
        return response.Place(place).Int16(0).Int64(-1).Int64(request.Int64() == -1 ? _logs[place.Partition].StableEnd : 0);
    }

    private KafkaWriter Fetch(KafkaReader request, KafkaWriter response)
    {
        request.Take(17); // replica, limits and isolation level
        var place = request.Place();
        return _logs[place.Partition].Fetch(request.Int64(), response.Place(place));
    }

    /// <summary>Null for a producer that was fenced.</summary>
    private Session? SessionOf(KafkaReader request)
    {
        var session = _sessions[request.Text()];
        request.Int64();
        return request.Int16() == session.Epoch ? session : null;
    }

    private void End(Session session, bool commits)
    {
        if (session.Open is not { } log)
            return;
        log.EndTransaction(session.Producer, session.Epoch, commits);
        session.Open = null;
        session.HasCommitted = commits;
        Aborts += commits ? 0 : 1;
    }

    private sealed record Session(long Producer)
    {
        public short Epoch { get; set; } = -1;

        public FakeLog? Open { get; set; }

        public bool HasCommitted { get; set; }
    }
}
