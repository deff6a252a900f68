using System.Globalization;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Diagnostics;

namespace Daybook.Cli.Importing;

/// <summary>
/// Appends the events of a Marten store to a book in the <see cref="VersionOrder"/>, and with their times.
/// What the book has already is compared and not appended again; no other record of its progress exists.
/// </summary>
internal sealed class MartenImport(
    MartenStore store, ImportMap map, TemporaryMap<CopiedStream> streams, ProgressMeter meter, TextWriter output)
{
    private const int ReportEvery = 10_000;

    private MartenEvent? _current;
    private long _appended;
    private Func<RecordedEvent, string?>? _flawOf;

    /// <summary>How many events were read from Marten.</summary>
    public long Events { get; private set; }

    /// <summary>How many streams they have. They are added to the map of streams, by their names in the book.</summary>
    public long Streams { get; private set; }

    /// <summary>Copies what the book does not have.</summary>
    /// <param name="book">The book, opened for an import.</param>
    /// <param name="there">The streams of the book.</param>
    /// <param name="asHistory">Whether reactions and outlets that start with new events skip these.</param>
    /// <returns>How many events were appended.</returns>
    /// <exception cref="DaybookException">An event cannot be copied, or the book has other events in a stream.</exception>
    public async Task<long> RunAsync(StoredBook book, TemporaryMap<MartenTally> there, bool asHistory)
    {
        _flawOf = await BookOperations.ReadImportCheckAsync(book, CancellationToken.None).ConfigureAwait(false);
        try
        {
            await book.ImportAsync([], MissingAsync(there), asHistory, CancellationToken.None).ConfigureAwait(false);
            return _appended;
        }
        catch (DaybookException error) when (_current is not null)
        {
            throw NotCopied(_current, error);
        }
    }

    /// <summary>An earlier run may have copied an event that is skipped now, and a book cannot take an event back.</summary>
    public static async Task RequireNoSkippedAsync(MartenStore store, TargetBook book)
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

    private async IAsyncEnumerable<(IReadOnlyList<RecordedEvent>, PartitionId?)> MissingAsync(TemporaryMap<MartenTally> there)
    {
        await foreach (var e in store.ReadAsync().ConfigureAwait(false))
        {
            if (map.Copies(e.Stream.Type) && Take(_current = e, there) is { } missing)
            {
                yield return ([missing], null);
                _appended++;
            }
            _current = null;
            meter.Add();
            if (++Events % ReportEvery == 0)
                await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{Events:N0} events read, {_appended:N0} copied."))
                    .ConfigureAwait(false);
        }
    }

    /// <returns>The event to append; null when the book has it.</returns>
    private RecordedEvent? Take(MartenEvent e, TemporaryMap<MartenTally> there)
    {
        var stream = map.NameOf(e.Stream);
        var copied = streams[stream.Value] ?? new CopiedStream(e.Identity, 0, default);
        var version = copied.Tally.Content.Events + 1;
        var recorded = new RecordedEvent(stream, new StreamVersion(version), default, map.NameOf(e.Type), map.BodyOf(e),
            MetadataOf(e, map.ScopeOf(e.Stream)));
        EventJson.Check(recorded);
        streams[stream.Value] = copied = copied.With(e, recorded);
        Streams += version == 1 ? 1 : 0;
        var found = there[stream.Value]?.Content ?? default;
        if (version == found.Events && copied.Tally.Content != found)
            throw new DaybookException(ErrorCode.VersionMismatch,
                $"the stream '{stream}' of the book has other events. If it was changed, or deleted and restarted, in Marten, import " +
                "into a new book. Otherwise use the mapping file of the first import. To copy as an earlier release did, add " +
                $"\"keepTypeNames\": true, map the event type \"tombstone\" to \"{ImportMap.Omit}\", and add \"otherMembers\": \"keep\" " +
                "if the file has no \"members\".");
        if (version <= found.Events)
            return null;
        return _flawOf?.Invoke(recorded) is { } flaw ? throw new DaybookException(ErrorCode.InvalidArgument, flaw) : recorded;
    }

    private static EventMetadata MetadataOf(MartenEvent e, string? scope)
    {
        var headers = new Dictionary<string, string> { [MartenTally.Time] = e.Time.ToString("O", CultureInfo.InvariantCulture) };
        if (e.User is not null)
            headers[MartenTally.User] = e.User;
        if (e.Headers is not (null or "null"))
        {
            using var json = JsonDocument.Parse(e.Headers, new JsonDocumentOptions { MaxDepth = e.Headers.Length });
            foreach (var header in json.RootElement.EnumerateObject())
                headers[header.Name] = header.Value.ValueKind == JsonValueKind.String ? header.Value.GetString()!
                    : header.Value.GetRawText();
        }
        headers[MartenTally.Sequence] = e.Sequence.ToString(CultureInfo.InvariantCulture);
        if (e.IsArchived)
            headers[MartenTally.Archived] = "true";
        if (scope is not null)
            headers[TenantScope.Header] = scope;
        return new EventMetadata
        {
            CommandId = new CommandId(e.Id), Time = e.Time, CausationId = e.CausationId, CorrelationId = e.CorrelationId,
            Tenant = scope ?? e.Stream.Tenant, Headers = headers,
        };
    }

    private static DaybookException NotCopied(MartenEvent e, DaybookException error) => new(error.Code, string.Create(
        CultureInfo.InvariantCulture,
        $"Event {e.Sequence} ('{e.Type.Alias}' of stream '{e.Stream.Id}', version {e.Version}) cannot be copied: {error.Message}"), error);
}

/// <summary>What was read of a stream.</summary>
/// <param name="Stream">The stream in Marten.</param>
/// <param name="Version">The version of its last event there.</param>
/// <param name="Tally">The events so far, as they are in the book.</param>
internal readonly record struct CopiedStream(MartenStream Stream, long Version, MartenTally Tally)
{
    /// <exception cref="DaybookException">The event is of another stream, or is older than the last one.</exception>
    public CopiedStream With(MartenEvent e, RecordedEvent recorded)
    {
        if (e.Identity != Stream)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"in the book it would have the name of stream '{Stream.Id}' of '{Stream.Type}', tenant '{Stream.Tenant ?? "default"}'. " +
                "In the mapping file, name the streams of tenants 'category/{scope}{id}', and give each aggregate its own category.");
        if (e.Version <= Version && Tally.IsArchived == e.IsArchived) // the mapping file may join a restarted stream with its archived one
            throw new DaybookException(ErrorCode.Corrupted,
                $"it follows version {Version}, so the stream has a version twice. Repair it in Marten.");
        return new CopiedStream(Stream, e.Version, Tally.With(recorded));
    }
}
