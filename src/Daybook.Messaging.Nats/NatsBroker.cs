using System.Text;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace Daybook.Messaging.Nats;

/// <summary>
/// Publishes a book's events to one NATS JetStream stream. Each Daybook partition has its own subject: with the prefix <c>shop.events</c>,
/// partition 3 publishes to <c>shop.events.3</c>.
/// </summary>
/// <remarks>
/// Each message states the sequence number of the one before it on its subject, and the server rejects it if another has come between. This
/// prevents duplicates after an outage of any length, and fences a former owner once its successor has published. The stream needs the
/// retention policy <c>limits</c>. A work queue can have it as a source only on server 2.10.14 or later.
/// <para>Each partition has its own connection.</para>
/// </remarks>
public sealed class NatsBroker : IBroker
{
    private readonly NatsOpts _options;
    private readonly string _subject;

    /// <summary>Configures publishing of events to the given NATS servers, on subjects that start with the given prefix.</summary>
    /// <param name="url">One or more servers: <c>nats://a:4222,nats://b:4222</c>.</param>
    /// <param name="subject">The subject prefix, such as <c>shop.events</c>.</param>
    public NatsBroker(string url, string subject)
        : this(new NatsOpts { Url = url }, subject)
    {
    }

    /// <summary>Configures publishing of events to NATS with custom connection options, such as credentials and certificates.</summary>
    /// <param name="options">The options; headers are always UTF-8.</param>
    /// <param name="subject">The subject prefix, such as <c>shop.events</c>.</param>
    /// <exception cref="ArgumentException">The subject is empty, or has a wildcard or a space.</exception>
    public NatsBroker(NatsOpts options, string subject)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrEmpty(subject);
        if (subject.Any(c => c is '*' or '>' || char.IsWhiteSpace(c)))
            throw new ArgumentException(
                $"'{subject}' is not a valid subject to publish to: it contains a wildcard or a space.", nameof(subject));
        _options = options with { HeaderEncoding = Encoding.UTF8 };
        _subject = subject;
        Stream = subject.Replace('.', '_');
    }

    /// <summary>
    /// The name of the JetStream stream that stores the published events. Default: the subject prefix, with underscores instead of dots.
    /// </summary>
    /// <remarks>A missing stream is created for the subjects <c>prefix.*</c>, with file storage, one replica and no limits.</remarks>
    public string Stream { get; init; }

    /// <inheritdoc/>
    public async ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(producer);
        var connection = new NatsConnection(_options with { Name = producer.Name });
        try
        {
            await connection.ConnectAsync().AsTask().WaitAsync(cancellationToken).ConfigureAwait(false);
            var context = new NatsJSContext(connection);
            var stream = await StreamAsync(context, cancellationToken).ConfigureAwait(false);
            await SourcingStreams.RequireSafeAsync(context, Stream, cancellationToken).ConfigureAwait(false);
            var subject = $"{_subject}.{producer.Partition}";
            var last = await StoredHeaders.LastOfAsync(stream, subject, cancellationToken).ConfigureAwait(false);
            return new NatsPublisher(connection, context, stream, subject, last);
        }
        catch (Exception error)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw NatsErrors.Meaning(error, $"The stream '{Stream}' at {_options.Url}") ?? error;
        }
    }

    private async ValueTask<INatsJSStream> StreamAsync(NatsJSContext context, CancellationToken cancellationToken)
    {
        var stream = await FindAsync(context, cancellationToken).ConfigureAwait(false)
            ?? await MakeAsync(context, cancellationToken).ConfigureAwait(false);
        var retention = stream.Info.Config.Retention;
        return retention == StreamConfigRetention.Limits ? stream : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The stream '{Stream}' deletes messages by the policy '{retention}'; an outlet needs 'limits'. Publish to a stream with " +
            "that policy. On server 2.10.14 or later, a work queue can have that stream as a source.");
    }

    private async ValueTask<INatsJSStream?> FindAsync(NatsJSContext context, CancellationToken cancellationToken)
    {
        try
        {
            return await context.GetStreamAsync(Stream, cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (NatsJSApiException missing) when (missing.Error.ErrCode == NatsErrors.NoStream)
        {
            return null;
        }
    }

    /// <summary>Another partition may make the stream at the same moment. The server then reports that the subjects overlap.</summary>
    private async ValueTask<INatsJSStream> MakeAsync(NatsJSContext context, CancellationToken cancellationToken)
    {
        try
        {
            var config = new StreamConfig(Stream, [$"{_subject}.*"]);
            return await context.CreateStreamAsync(config, cancellationToken).ConfigureAwait(false);
        }
        catch (NatsJSApiException overlap) when (overlap.Error.ErrCode == NatsErrors.SubjectsOverlap)
        {
            if (await FindAsync(context, cancellationToken).ConfigureAwait(false) is { } made)
                return made;
            throw;
        }
    }
}
