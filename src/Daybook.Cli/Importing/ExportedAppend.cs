namespace Daybook.Cli.Importing;

/// <summary>The events that one command recorded in one stream. They are imported together, so an interruption never splits them.</summary>
/// <param name="Lines">Their lines, in order.</param>
internal sealed record ExportedAppend(IReadOnlyList<ExportLine> Lines)
{
    /// <summary>Holds the original command id where the event could not keep it.</summary>
    public const string CommandIdHeader = "imported-command-id";

    /// <summary>Holds the original trace parent, which an append can only take from a running activity.</summary>
    public const string TraceParentHeader = "imported-trace-parent";

    public StreamId Stream => Lines[0].Event.Stream;

    public EventMetadata Metadata => Lines[0].Event.Metadata;

    /// <summary>Groups adjacent lines with the same stream and metadata.</summary>
    public static IEnumerable<ExportedAppend> Group(IEnumerable<ExportLine> lines)
    {
        List<ExportLine> group = [];
        foreach (var line in lines)
        {
            if (group.Count > 0 && !IsSameAppend(group[0].Event, line.Event))
            {
                yield return new ExportedAppend(group);
                group = [];
            }
            group.Add(line);
        }
        if (group.Count > 0)
            yield return new ExportedAppend(group);
    }

    /// <summary>Appends the events under their command id. A partition accepts an id only once, so if the command has already changed
    /// another stream there, they get an id that is derived from their stream and version.</summary>
    /// <exception cref="DaybookException">The book did not accept them.</exception>
    public async Task AppendToAsync(Book book)
    {
        var options = new CommandOptions
        {
            CausationId = Metadata.CausationId, CorrelationId = Metadata.CorrelationId, Tenant = Metadata.Tenant,
            Headers = Metadata.Headers, OriginalTime = Metadata.Time,
        };
        if (Metadata.TraceParent is { } trace)
            options = options.With(TraceParentHeader, trace);
        if (!LeavesIdToOwnStream(book) && await TryAppendAsync(book, Metadata.CommandId, options).ConfigureAwait(false))
            return;
        var derived = CommandId.From("daybook.import", $"{Stream}@{Lines[0].Event.Version}");
        var original = Metadata.Headers?.GetValueOrDefault(CommandIdHeader) ?? $"{Metadata.CommandId}";
        if (!await TryAppendAsync(book, derived, options.With(CommandIdHeader, original)).ConfigureAwait(false))
            throw new DaybookException(ErrorCode.CommandIdReused, "The book has already used this command id. Import into a new book.");
    }

    private static bool IsSameAppend(RecordedEvent first, RecordedEvent next) => first.Stream == next.Stream
        && first.Metadata with { Headers = null } == next.Metadata with { Headers = null }
        && HeadersOf(first).SequenceEqual(HeadersOf(next));

    private static IEnumerable<KeyValuePair<string, string>> HeadersOf(RecordedEvent e) =>
        e.Metadata.Headers ?? Enumerable.Empty<KeyValuePair<string, string>>();

    /// <summary>Readers of all events skip copies, so a copy must not take the id from its event. In another partition it keeps the id,
    /// because a retry of the command may be sent there.</summary>
    private bool LeavesIdToOwnStream(Book book)
    {
        var node = IBookHost.Of(book).Node;
        return Lines.Select(line => line.Event).All(e => ExportedTags.IsCopy(e)
            && (ExportedTags.IsClaim(e) || node.PartitionOf(new StreamId(e.Tags![0])) == node.PartitionOf(Stream)));
    }

    private ValueTask<Outcome> AppendAsync(Book book, CommandId id, CommandOptions options)
    {
        if (Lines.Any(line => line.Event.Tags is { Count: > 1 }))
            return IBookHost.Of(book).ImportAsync([.. Lines.Select(line => line.Event)], id, options);
        var expected = ExpectedVersion.Exactly(new StreamVersion(Lines[0].Event.Version.Value - 1));
        EventData[] events =
            [.. Lines.Select(line => new EventData(line.Event.Type, line.Event.Data) { ContentType = line.Event.ContentType })];
        return book.Streams.AppendAsync(Stream, expected, events, id, options);
    }

    /// <returns>False if the partition has recorded something else under the id.</returns>
    private async Task<bool> TryAppendAsync(Book book, CommandId id, CommandOptions options)
    {
        try
        {
            return await AppendAsync(book, id, options).ConfigureAwait(false) switch
            {
                Outcome.Accepted accepted => accepted.Version == Lines[^1].Event.Version, // otherwise it is an earlier, equal append
                Outcome.InDoubt doubt => throw new DaybookException(ErrorCode.Unavailable,
                    $"The store did not confirm the events: {doubt.Cause} Run the same command again to resume."),
                _ => false,
            };
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return false;
        }
    }
}
