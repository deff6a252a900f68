using System.Globalization;
using System.Text.Json;
using Daybook.Diagnostics;

namespace Daybook.Cli.Importing;

/// <summary>
/// Appends the events of a Marten store to a book in the order of their numbers, so each stream and each partition has them in that order.
/// What the book has already is compared and not appended again; no other record of its progress exists.
/// </summary>
internal sealed class MartenImport(
    MartenStore store, ImportMap map, TargetBook book, TemporaryMap<CopiedStream> streams, ProgressMeter meter, TextWriter output)
{
    /// <summary>When Marten appended the event, as a header; the book's own time is that of the import.</summary>
    public const string TimeHeader = "marten-time";

    /// <summary>Marten's user name, as a header.</summary>
    public const string UserHeader = "marten-user";

    private const int InFlight = 1000;
    private const int BytesInFlight = 8 << 20;
    private const int ReportEvery = 10_000;

    private readonly Queue<(MartenEvent Event, Task<Outcome> Append)> _appending = new();
    private long _appendingBytes;

    /// <summary>How many events were read from Marten.</summary>
    public long Events { get; private set; }

    /// <summary>How many streams they have. They are added to the map of streams, by their names in the book.</summary>
    public long Streams { get; private set; }

    /// <summary>Copies what the book does not have.</summary>
    /// <param name="there">The streams of the book.</param>
    /// <returns>How many events were appended.</returns>
    /// <exception cref="DaybookException">An event cannot be copied, or the book has other events in a stream.</exception>
    public async Task<long> RunAsync(TemporaryMap<StreamTally> there)
    {
        await RequireNoSkippedAsync().ConfigureAwait(false);
        var appended = 0L;
        await foreach (var e in store.ReadAsync().ConfigureAwait(false))
        {
            if (Take(e, there) is { } append)
            {
                _appending.Enqueue((e, append));
                _appendingBytes += SizeOf(e);
                appended++;
            }
            while (_appending.Count == InFlight || _appendingBytes > BytesInFlight)
                await CheckOldestAsync().ConfigureAwait(false);
            meter.Add();
            if (++Events % ReportEvery == 0)
                await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{Events:N0} events read, {appended:N0} copied."))
                    .ConfigureAwait(false);
        }
        while (_appending.Count > 0)
            await CheckOldestAsync().ConfigureAwait(false);
        return appended;
    }

    /// <summary>An earlier run may have copied an event that is skipped now, and a book cannot take an event back.</summary>
    private async Task RequireNoSkippedAsync()
    {
        if (await store.SkippedAsync().ConfigureAwait(false) is not { Count: > 0 } skipped)
            return;
        await foreach (var recorded in book.ReadAsync().ConfigureAwait(false))
        {
            if (skipped.Contains(recorded.Metadata.CommandId.Value))
                throw new DaybookException(ErrorCode.VersionMismatch,
                    $"An earlier import has copied version {recorded.Version} of stream '{recorded.Stream}', which is marked as skipped " +
                    "in Marten. Import into a new book.");
        }
    }

    /// <returns>The append; null when the book has the event.</returns>
    private Task<Outcome>? Take(MartenEvent e, TemporaryMap<StreamTally> there)
    {
        try
        {
            var (stream, type, metadata) = (map.NameOf(e.Stream), map.Events[e.Type], MetadataOf(e));
            var copied = (streams[stream.Value] ?? new CopiedStream(e.Stream, 0, default))
                .With(e, known => known.With(type, e.Json, metadata));
            streams[stream.Value] = copied;
            Streams += copied.Tally.Events == 1 ? 1 : 0;
            var found = there[stream.Value] ?? default;
            if (copied.Tally.Events < found.Events)
                return null;
            if (copied.Tally.Events > found.Events)
                return book.Book.Streams.AppendAsync(
                    stream, ExpectedVersion.Exactly(new StreamVersion(copied.Tally.Events - 1)), new[] { new EventData(type, e.Json) },
                    new CommandId(e.Id), metadata).AsTask();
            return copied.Tally == found ? null : throw new DaybookException(ErrorCode.VersionMismatch,
                $"the stream '{stream}' of the book has other events. Import into a new book, or with the mapping file of the first " +
                "import.");
        }
        catch (DaybookException error)
        {
            throw NotCopied(e, error);
        }
    }

    private async Task CheckOldestAsync()
    {
        var (e, append) = _appending.Dequeue();
        _appendingBytes -= SizeOf(e);
        try
        {
            if (await append.ConfigureAwait(false) is not Outcome.Accepted and var other)
                throw new DaybookException(ErrorCode.VersionMismatch,
                    $"the book returned {other}. Run the same command again to resume.");
        }
        catch (DaybookException error)
        {
            throw NotCopied(e, error);
        }
    }

    private static int SizeOf(MartenEvent e) => e.Json.Length + (e.Headers?.Length ?? 0);

    private static CommandOptions MetadataOf(MartenEvent e)
    {
        var headers = new Dictionary<string, string> { [TimeHeader] = e.Time.ToString("O", CultureInfo.InvariantCulture) };
        if (e.User is not null)
            headers[UserHeader] = e.User;
        if (e.Headers is not (null or "null"))
        {
            using var json = JsonDocument.Parse(e.Headers, new JsonDocumentOptions { MaxDepth = e.Headers.Length });
            foreach (var header in json.RootElement.EnumerateObject())
                headers[header.Name] = header.Value.ValueKind == JsonValueKind.String ? header.Value.GetString()!
                    : header.Value.GetRawText();
        }
        return new CommandOptions { CausationId = e.CausationId, CorrelationId = e.CorrelationId, Tenant = e.Stream.Tenant,
            Headers = headers };
    }

    private static DaybookException NotCopied(MartenEvent e, DaybookException error) => new(error.Code, string.Create(
        CultureInfo.InvariantCulture,
        $"Event {e.Sequence} ('{e.Type}' of stream '{e.Stream.Id}', version {e.Version}) cannot be copied: {error.Message}"), error);
}

/// <summary>What was read of a stream.</summary>
/// <param name="Stream">The stream in Marten.</param>
/// <param name="Version">The version of its last event there.</param>
/// <param name="Tally">The events so far, as they are in the book.</param>
internal readonly record struct CopiedStream(MartenStream Stream, long Version, StreamTally Tally)
{
    /// <exception cref="DaybookException">The event is of another stream, or is older than the last one.</exception>
    public CopiedStream With(MartenEvent e, Func<StreamTally, StreamTally> counted)
    {
        if (e.Stream != Stream)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"in the book it would have the name of stream '{Stream.Id}' of '{Stream.Type}', tenant '{Stream.Tenant ?? "default"}'. " +
                "Put {tenant} into the names of streams in the mapping file, or give each aggregate a name of its own.");
        if (e.Version <= Version && e.Version != 1) // an archived stream may have been started again
            throw new DaybookException(ErrorCode.Corrupted, $"its number is higher than that of version {Version}.");
        return new CopiedStream(Stream, e.Version, counted(Tally));
    }
}
