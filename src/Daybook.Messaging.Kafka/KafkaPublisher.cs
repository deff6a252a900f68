using System.Text;
using Confluent.Kafka;
using Daybook.Scheduling;
using KafkaCode = Confluent.Kafka.ErrorCode;

namespace Daybook.Messaging.Kafka;

/// <summary>Publishes to one partition of a topic, in transactions of the size that its <see cref="Pace"/> allows. The calls of the client
/// block, so they have a thread of their own.</summary>
internal sealed class KafkaPublisher(
    IProducer<string, byte[]> client, TopicPartition place, LastMessage? last, Func<LastMessage?> readLast, Pace pace)
    : IReadablePublisher
{
    private volatile Error? _failure;
    private int _reports;
    private bool _followsRefusal;

    public LastMessage? Last => last;

    public async ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default) =>
        await Scheduler.ThreadPool.RunAsync(() => Publish(messages, cancellationToken), cancellationToken).ConfigureAwait(false);

    public async ValueTask<LastMessage?> ReadLastAsync(CancellationToken cancellationToken = default) =>
        await Scheduler.ThreadPool.RunAsync(readLast, cancellationToken).ConfigureAwait(false);

    public async ValueTask DisposeAsync() => await Scheduler.ThreadPool.RunAsync(() =>
    {
        client.Dispose();
        return true;
    }).ConfigureAwait(false);

    private static long SizeOf(OutgoingMessage message) =>
        message.Content.Body.Length + message.Headers.Sum(header => header.Key.Length + header.Value.Length);

    private bool Publish(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken)
    {
        for (var at = 0; at < messages.Count;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            List<OutgoingMessage> some = [messages[at]];
            var bytes = SizeOf(messages[at]);
            while (at + some.Count < messages.Count && SizeOf(messages[at + some.Count]) is var size && bytes + size <= pace.Bytes)
            {
                some.Add(messages[at + some.Count]);
                bytes += size;
            }
            if (TryCommit(some, bytes, cancellationToken))
                at += some.Count;
        }
        return true;
    }

    /// <returns>False if Kafka has refused one of several messages. It does not say which, so they must be sent in smaller parts.</returns>
    private bool TryCommit(List<OutgoingMessage> messages, long bytes, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        var followsRefusal = _followsRefusal;
        _followsRefusal = false;
        _failure = null;
        try
        {
            client.BeginTransaction();
            foreach (var message in messages)
                Produce(message, cancellationToken);
            Flush(cancellationToken);
            client.CommitTransaction(pace.Wait);
            pace.NoteCommitted(bytes, TimeProvider.System.GetElapsedTime(start));
            return true;
        }
        catch (KafkaException error)
        {
            var took = TimeProvider.System.GetElapsedTime(start);
            var isAborted = TryAbort(); // also delivers the remaining reports
            var cause = _failure is { } reported ? new KafkaException(reported, error) : error;
            var isRefused = KafkaErrors.IsRefusal(cause.Error);
            pace.NoteFailed(bytes, took, isRefused);
            if (isRefused && messages is [var only])
                throw KafkaErrors.Refused(only, cause);
            _followsRefusal = isRefused;
            // A refusal leaves a gap in the producer's sequence numbers. The client repairs it by failing the next transaction.
            var isRepair = followsRefusal && cause.Error.Code == KafkaCode.OutOfOrderSequenceNumber;
            return isAborted && (isRefused || isRepair) ? false : throw KafkaErrors.Meaning(cause, place);
        }
        catch (Exception error) when (error is MessageRefusedException or OperationCanceledException)
        {
            TryAbort();
            throw;
        }
    }

    private void Produce(OutgoingMessage message, CancellationToken cancellationToken)
    {
        var headers = new Headers();
        foreach (var (name, value) in message.Headers)
            headers.Add(name, Encoding.UTF8.GetBytes(value));
        var sent = new Message<string, byte[]> { Key = message.Content.Key, Value = message.Content.Body.ToArray(), Headers = headers };
        for (var isFlushed = false; ; isFlushed = true)
        {
            try
            {
                client.Produce(place, sent, OnReport);
                return;
            }
            catch (KafkaException full) when (full.Error.Code == KafkaCode.Local_QueueFull && !isFlushed)
            {
                Flush(cancellationToken);
            }
            catch (KafkaException error) when (error.Error.Code is KafkaCode.MsgSizeTooLarge or KafkaCode.Local_QueueFull)
            {
                throw KafkaErrors.Refused(message, error);
            }
        }
    }

    /// <summary>Waits for as long as deliveries are reported. A commit would flush too, but within one timeout for everything.</summary>
    private void Flush(CancellationToken cancellationToken)
    {
        for (var seen = Volatile.Read(ref _reports); client.Flush(pace.Wait) > 0; seen = Volatile.Read(ref _reports))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (Volatile.Read(ref _reports) == seen)
                throw new KafkaException(new Error(KafkaCode.Local_TimedOut, $"No message was delivered in {pace.Wait.TotalSeconds} s"));
        }
    }

    /// <summary>Keeps the first error. Once a message has failed, the client's calls only report that the transaction is broken.</summary>
    private void OnReport(DeliveryReport<string, byte[]> report)
    {
        Interlocked.Increment(ref _reports);
        if (report.Error.Code is not (KafkaCode.NoError or KafkaCode.Local_PurgeQueue or KafkaCode.Local_PurgeInflight))
            _failure ??= report.Error;
    }

    /// <summary>Lets consumers go on without a wait. If it fails, Kafka ends the transaction when the partition is claimed next, or after a
    /// minute.</summary>
    private bool TryAbort()
    {
        try
        {
            client.AbortTransaction(pace.Timeout);
            return true;
        }
        catch (KafkaException)
        {
            return false;
        }
    }
}
