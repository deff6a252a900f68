using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using DotPulsar.Internal;
using DotPulsar.Internal.PulsarApi;
using Google.Protobuf;

namespace Daybook.Messaging.Tests.Pulsar;

/// <summary>
/// As much of a Pulsar service as an outlet and a reader use, on a port of the loopback address, written after Pulsar's protocol: topics
/// that keep messages, exclusive producers with fencing, and deduplication by sequence id.
/// </summary>
public sealed class FakePulsar : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, FakeTopic> _topics = [];
    private readonly HashSet<FakeConnection> _connections = [];
    private readonly Queue<(FakeConnection To, BaseCommand Response)> _delayed = [];
    private readonly int _port;
    private TcpListener _listener;
    private int _sends;

    public FakePulsar()
    {
        _listener = new TcpListener(IPAddress.Loopback, 0);
        _listener.Start();
        _port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        Port = _port;
        _ = ServeAsync(_listener);
    }

    /// <summary>The port that clients are told. Set it to that of a proxy.</summary>
    internal int Port { get; set; }

    internal Uri Url => new($"pulsar://127.0.0.1:{Port}");

    /// <summary>The partitioned topics. Any other topic is created on demand, without partitions.</summary>
    internal ConcurrentDictionary<string, int> Partitions { get; } = new();

    internal bool Deduplicates { get; set; } = true;

    /// <summary>The limit that clients learn when they connect.</summary>
    internal int MaxMessageBytes { get; set; } = 5 << 20;

    /// <summary>The topics' own limit, which clients do not know.</summary>
    internal int TopicMaxMessageBytes { get; set; } = int.MaxValue;

    internal int EntriesPerLedger { get; set; } = int.MaxValue;

    internal Func<ServerError?> RefuseProducer { get; set; } = () => null;

    /// <summary>Chooses the error for a message, by its headers.</summary>
    internal Func<Dictionary<string, string>, ServerError?> RefuseMessage { get; set; } = _ => null;

    /// <summary>From a refusal on, responses are delayed until so many messages have arrived in all, as on a slow network.</summary>
    internal int DelaysErrorsUntil { get; set; }

    internal IReadOnlyList<(Dictionary<string, string> Headers, byte[] Body)> Read(string topic)
    {
        lock (_lock)
            return [.. Topic(topic).Messages];
    }

    /// <summary>Without retention, a service deletes the messages that all subscriptions have consumed.</summary>
    /// <param name="count">How many of each topic's first messages were consumed.</param>
    internal void DeleteConsumed(int count = int.MaxValue)
    {
        lock (_lock)
        {
            foreach (var topic in _topics.Values)
                topic.DeleteConsumed(count);
        }
    }

    /// <summary>Cuts all connections and takes no new ones, until <see cref="Up"/>.</summary>
    internal void Down()
    {
        _listener.Stop();
        lock (_lock)
        {
            foreach (var connection in _connections)
                connection.Client.Dispose();
            _connections.Clear();
        }
    }

    internal void Up()
    {
        _listener = new TcpListener(IPAddress.Loopback, _port);
        _listener.Start();
        _ = ServeAsync(_listener);
    }

    public ValueTask DisposeAsync()
    {
        Down();
        return ValueTask.CompletedTask;
    }

    private async Task ServeAsync(TcpListener listener)
    {
        try
        {
            while (true)
            {
                var connection = new FakeConnection(await listener.AcceptTcpClientAsync());
                connection.Client.NoDelay = true; // BrokerService.java
                lock (_lock)
                    _connections.Add(connection);
                _ = ServeAsync(connection);
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
        }
    }

    private async Task ServeAsync(FakeConnection connection)
    {
        try
        {
            while (true)
            {
                var (command, rest) = await connection.ReadAsync();
                lock (_lock)
                    Answer(connection, command, rest);
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or SocketException)
        {
        }
    }

    private void Answer(FakeConnection to, BaseCommand command, byte[] rest)
    {
        switch (command.Type)
        {
            case BaseCommand.Types.Type.Connect:
                to.Send(new() { Type = BaseCommand.Types.Type.Connected,
                    Connected = new() { ServerVersion = "fake", ProtocolVersion = 19, MaxMessageSize = MaxMessageBytes } });
                break;
            case BaseCommand.Types.Type.PartitionedMetadata:
                to.Send(new()
                {
                    Type = BaseCommand.Types.Type.PartitionedMetadataResponse,
                    PartitionMetadataResponse = new()
                    {
                        RequestId = command.PartitionMetadata.RequestId, Response = 0,
                        Partitions = (uint)Partitions.GetValueOrDefault(command.PartitionMetadata.Topic),
                    },
                });
                break;
            case BaseCommand.Types.Type.Lookup:
                to.Send(new()
                {
                    Type = BaseCommand.Types.Type.LookupResponse,
                    LookupTopicResponse = new()
                    {
                        RequestId = command.LookupTopic.RequestId, Authoritative = true, BrokerServiceUrl = Url.ToString(),
                        Response = CommandLookupTopicResponse.Types.LookupType.Connect,
                    },
                });
                break;
            case BaseCommand.Types.Type.Producer:
                to.Send(Topic(command.Producer.Topic).Claim(to, command.Producer));
                break;
            case BaseCommand.Types.Type.Send:
                Append(to, command.Send, rest);
                break;
            case BaseCommand.Types.Type.Subscribe:
                to.Readers[command.Subscribe.ConsumerId] = (Topic(command.Subscribe.Topic), command.Subscribe.StartMessageId);
                Succeed(to, command.Subscribe.RequestId);
                break;
            case BaseCommand.Types.Type.GetLastMessageId:
                var id = to.Readers[command.GetLastMessageId.ConsumerId].Topic.LastId;
                to.Send(new()
                {
                    Type = BaseCommand.Types.Type.GetLastMessageIdResponse,
                    GetLastMessageIdResponse = new() { RequestId = command.GetLastMessageId.RequestId, LastMessageId = id },
                });
                break;
            case BaseCommand.Types.Type.Flow:
                var reader = to.Readers[command.Flow.ConsumerId];
                to.Readers[command.Flow.ConsumerId] = (reader.Topic, null);
                if (reader.Start is not null)
                    reader.Topic.SendTo(to, command.Flow.ConsumerId, reader.Start);
                break;
            case BaseCommand.Types.Type.CloseProducer:
                Succeed(to, command.CloseProducer.RequestId);
                break;
            case BaseCommand.Types.Type.CloseConsumer:
                Succeed(to, command.CloseConsumer.RequestId);
                break;
            case BaseCommand.Types.Type.Ping:
                to.Send(new() { Type = BaseCommand.Types.Type.Pong, Pong = new() });
                break;
        }
    }

    private void Append(FakeConnection from, CommandSend send, byte[] message)
    {
        _delayed.Enqueue((from, _topics.Values.First(t => t.Knows(from, send.ProducerId)).Append(from, send, message)));
        if (++_sends < DelaysErrorsUntil && _delayed.Peek().Response.Type == BaseCommand.Types.Type.SendError)
            return;
        while (_delayed.TryDequeue(out var next))
            next.To.Send(next.Response);
    }

    private FakeTopic Topic(string name) => _topics.TryGetValue(name, out var topic) ? topic
        : _topics[name] = new FakeTopic(this, int.TryParse(name.Split("-partition-")[^1], out var partition) ? partition : -1);

    private static void Succeed(FakeConnection to, ulong request) =>
        to.Send(new() { Type = BaseCommand.Types.Type.Success, Success = new() { RequestId = request } });
}

/// <summary>A connection: frames of a command, and with a message what follows it.</summary>
internal sealed class FakeConnection(TcpClient client)
{
    private readonly NetworkStream _stream = client.GetStream();

    internal TcpClient Client => client;

    /// <summary>Its readers; the start is null once they have got all messages.</summary>
    internal Dictionary<ulong, (FakeTopic Topic, MessageIdData? Start)> Readers { get; } = [];

    internal async Task<(BaseCommand Command, byte[] Message)> ReadAsync()
    {
        var size = new byte[4];
        await _stream.ReadExactlyAsync(size);
        var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
        await _stream.ReadExactlyAsync(frame);
        var command = 4 + BinaryPrimitives.ReadInt32BigEndian(frame);
        return (BaseCommand.Parser.ParseFrom(frame, 4, command - 4), frame[command..]);
    }

    internal void Send(BaseCommand command, byte[]? message = null)
    {
        var bytes = command.ToByteArray();
        var rest = message ?? [];
        byte[] frame = [.. Serializer.ToBigEndianBytes((uint)(4 + bytes.Length + rest.Length)),
            .. Serializer.ToBigEndianBytes((uint)bytes.Length), .. bytes, .. rest];
        _stream.Write(frame);
    }
}
