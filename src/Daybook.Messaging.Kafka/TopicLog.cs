using System.Text;
using Confluent.Kafka;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Kafka;

/// <summary>Reads the end of one partition of a topic. Its calls block.</summary>
internal sealed class TopicLog : IDisposable
{
    private const int FirstStep = 8;

    private readonly IConsumer<Ignore, Ignore> _consumer;
    private readonly TopicPartition _place;
    private readonly TimeSpan _timeout;
    private Error? _loginFailure;

    internal TopicLog(KafkaClients clients, TopicPartition place, TimeSpan timeout)
    {
        _place = place;
        _timeout = timeout;
        _consumer = clients.NewConsumer(error => _loginFailure = KafkaErrors.IsLoginFailure(error) ? error : _loginFailure);
    }

    /// <summary>Returns 0 if the server does not know the topic.</summary>
    internal int CountPartitions()
    {
        var topic = Metadata().Topics.SingleOrDefault(t => t.Topic == _place.Topic);
        return topic?.Error is { Code: not (KafkaCode.NoError or KafkaCode.UnknownTopicOrPart) } failure
            ? throw new KafkaException(failure)
            : topic?.Partitions.Count ?? 0;
    }

    /// <summary>The last committed message; null when there is none. Some records at the end are marks of transactions, or of aborted
    /// ones.</summary>
    internal LastMessage? Last(Pace pace)
    {
        RequestToken();
        var ends = _consumer.QueryWatermarkOffsets(_place, _timeout);
        for (long step = FirstStep; ; step *= FirstStep)
        {
            var from = Math.Max(ends.Low.Value, ends.High.Value - step);
            if (LastFrom(from, pace) is { } last)
                return LastMessage.Read($"partition {_place.Partition.Value} of topic '{_place.Topic}'", name => Header(last, name));
            if (from == ends.Low.Value)
                return null;
        }
    }

    public void Dispose() => _consumer.Dispose();

    /// <summary>A consumer calls its OAuth handler only while it is polled, and cannot log in before.</summary>
    private void RequestToken() => Consume(TimeSpan.Zero);

    private Metadata Metadata()
    {
        RequestToken();
        using var admin = new DependentAdminClientBuilder(_consumer.Handle).Build();
        try
        {
            return admin.GetMetadata(_place.Topic, _timeout);
        }
        catch (KafkaException)
        {
            // A failed login looks like a timeout. The client reports the cause to the error handler when it is polled.
            Consume(TimeSpan.FromMilliseconds(100));
            if (_loginFailure is { } cause)
                throw new KafkaException(cause);
            throw;
        }
    }

    /// <summary>The client looks up the coordinator of its group even though it never needs it, and reports a denial once. Reading from a
    /// given offset works without it, so the outlet needs no right on any group.</summary>
    private ConsumeResult<Ignore, Ignore>? Consume(TimeSpan timeout)
    {
        while (true)
        {
            try
            {
                return _consumer.Consume(timeout);
            }
            catch (ConsumeException denied) when (denied.Error.Code == KafkaCode.GroupAuthorizationFailed)
            {
                continue;
            }
        }
    }

    private Message<Ignore, Ignore>? LastFrom(long offset, Pace pace)
    {
        _consumer.Assign(new TopicPartitionOffset(_place, offset));
        Message<Ignore, Ignore>? last = null;
        while (true)
        {
            if (Consume(pace.Wait) is not { } read)
            {
                pace.WaitLonger();
                throw new DaybookException(ErrorCode.Unavailable,
                    $"The end of topic '{_place.Topic}', partition {_place.Partition.Value}, was not read in time.");
            }
            if (read.IsPartitionEOF)
                return last;
            last = read.Message;
        }
    }

    private static string? Header(Message<Ignore, Ignore> message, string name) =>
        message.Headers.TryGetLastBytes(name, out var value) ? Encoding.UTF8.GetString(value) : null;
}
