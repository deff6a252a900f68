using System.Text;
using Confluent.Kafka;
using Daybook.Scheduling;

namespace Daybook.Messaging.Kafka;

/// <summary>Publishes to one partition of a topic, each batch in a transaction. The calls of the client block, so they have a thread of
/// their own.</summary>
internal sealed class KafkaPublisher(
    IProducer<string, byte[]> client, TopicPartition place, LastMessage? last, Func<LastMessage?> readLast, TimeSpan timeout)
    : IReadablePublisher
{
    private volatile bool _isTooLarge;

    public LastMessage? Last => last;

    public async ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default) =>
        await Scheduler.ThreadPool.RunAsync(() => Publish(messages), cancellationToken).ConfigureAwait(false);

    public async ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default) =>
        await Scheduler.ThreadPool.RunAsync(readLast, cancellationToken).ConfigureAwait(false);

    public async ValueTask DisposeAsync() => await Scheduler.ThreadPool.RunAsync(() =>
    {
        client.Dispose();
        return true;
    }).ConfigureAwait(false);

    private bool Publish(IReadOnlyList<OutgoingMessage> messages)
    {
        try
        {
            client.BeginTransaction();
            foreach (var message in messages)
                Produce(message);
            client.CommitTransaction(timeout);
            return true;
        }
        catch (KafkaException error)
        {
            Abort();
            throw _isTooLarge ? KafkaErrors.TooLarge(messages.MaxBy(m => m.Content.Body.Length)!, error)
                : KafkaErrors.Meaning(error, place);
        }
        catch (MessageRefusedException)
        {
            Abort();
            throw;
        }
    }

    private void Produce(OutgoingMessage message)
    {
        var headers = new Headers();
        foreach (var (name, value) in message.Headers)
            headers.Add(name, Encoding.UTF8.GetBytes(value));
        var sent = new Message<string, byte[]> { Key = message.Content.Key, Value = message.Content.Body.ToArray(), Headers = headers };
        try
        {
            client.Produce(place, sent, OnAnswer);
        }
        catch (KafkaException full) when (full.Error.Code == Confluent.Kafka.ErrorCode.Local_QueueFull)
        {
            client.Flush(timeout);
            client.Produce(place, sent, OnAnswer);
        }
        catch (KafkaException error) when (error.Error.Code == Confluent.Kafka.ErrorCode.MsgSizeTooLarge)
        {
            throw KafkaErrors.TooLarge(message, error);
        }
    }

    private void OnAnswer(DeliveryReport<string, byte[]> answer) =>
        _isTooLarge |= answer.Error.Code == Confluent.Kafka.ErrorCode.MsgSizeTooLarge;

    /// <summary>Lets consumers go on without a wait. If it fails, Kafka ends the transaction when the partition is claimed next, or after a
    /// minute.</summary>
    private void Abort()
    {
        try
        {
            client.AbortTransaction(timeout);
        }
        catch (KafkaException)
        {
        }
    }
}
