using Daybook.Cli.Books;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Diagnostics;
using Daybook.Memory;

namespace Daybook.Cli.Importing;

/// <summary>What an <see cref="ExportFile"/> holds. Reading it checks the whole file, before anything is written.</summary>
internal sealed class ExportContents : IDisposable
{
    private readonly ExportFile _file;
    private readonly ExportedTags _tags;
    private readonly ExportedCommands _commands;
    private readonly TemporaryMap<StreamEnd> _streams = new();
    private readonly TemporaryList<int> _order = new();
    private readonly TemporaryMap<int> _stated = new();
    private bool _lacksOrder;
    private int _usedPartitions;
    private int? _statedPartitions;
    private PlacementRule _placement = PlacementRule.Spread;

    public ExportContents(ExportFile file) =>
        (_file, _tags, _commands, Own) = (file, new ExportedTags(file), new ExportedCommands(file), new PartitionStreams(file));

    /// <summary>The partitions' own streams.</summary>
    public PartitionStreams Own { get; }

    /// <summary>Whether all other streams belong to tenants.</summary>
    public bool HasOnlyTenants { get; private set; } = true;

    public bool HasPersonalData { get; private set; }

    public long Events { get; private set; }

    /// <summary>How many expired or truncated events the file stands in for.</summary>
    public long DeletedEvents { get; private set; }

    public long Streams { get; private set; }

    /// <summary>The coordination records of the exported book, with their line. Files that were joined have several sets.</summary>
    public List<(long Number, IReadOnlyDictionary<string, byte[]> Records)> Records { get; } = [];

    /// <summary>The lines of each command, in the order in which to import them.</summary>
    public IEnumerable<LineRange[]> Commands =>
        _order.Range(0, _order.Count).Select(first => _commands.PartsWith(first).Order().Select(part => _commands[part].Lines).ToArray());

    /// <summary>The layout of the exported book. A file of 0.2.0 does not state the partition count: a book with timers has events in
    /// every partition, but in others the last ones may be empty.</summary>
    public BookLayout Layout => field ??= new(
        _statedPartitions ?? (Own.HasEnds ? _usedPartitions : Math.Max(_usedPartitions, new DaybookOptions().Partitions)),
        _placement);

    /// <summary>Reads the file. Call it once, before anything else.</summary>
    /// <param name="allowsPartial">Whether a part of a transaction may become a whole one.</param>
    /// <param name="meter">Counts the events.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">A line cannot be imported.</exception>
    public async Task<ExportContents> ReadAsync(bool allowsPartial, ProgressMeter meter, CancellationToken cancellationToken)
    {
        foreach (var line in _file.Read(null, cancellationToken))
        {
            Add(line);
            meter.Add();
        }
        Complete(allowsPartial);
        foreach (var (number, records) in Records)
        {
            try
            {
                await StoredBook.CheckExportedAsync(records, new MemoryCoordinator(), cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e)
            {
                throw _file.ErrorAt(number, $"\"bookRecords\" cannot be read, so export the book again: {e.Message}", e.Code, e);
            }
        }
        return this;
    }

    public void Dispose()
    {
        _tags.Dispose();
        _commands.Dispose();
        _streams.Dispose();
        _order.Dispose();
        _stated.Dispose();
        Own.Dispose();
    }

    private void Add(ExportLine line)
    {
        var (e, partition) = (line.Event, line.Event.Position.Partition);
        var last = _streams[e.Stream.Value] ?? default;
        var versions = EventJson.VersionsOf(e);
        var expected = versions == 0 ? Math.Min(last.Version, e.Version.Value) : last.Version + versions;
        var isOwn = EventJson.IsPartitionStream(e.Stream);
        _tags.Add(line);
        Own.Add(line);
        if (line.IsRemains && (isOwn || line.Json is not { Transaction: not null, TransactionEvents: 1 }))
            throw _file.ErrorAt(line.Number, $"A line of type '{e.Type}' must be a transaction of its own. Export the tenant again.");
        if (e.Version.Value != expected && !isOwn)
            throw _file.ErrorAt(line.Number, $"Stream '{e.Stream}' continues with version {e.Version}, but {expected} was expected. " + (
                e.Version.Value < expected ? "Remove the repeated lines."
                : "Export without filters, and with --copies if the book uses tags or unique values. If it has truncated or expired " +
                    "events, use 'daybook backup' and 'restore', or export one tenant with --tenant."));
        var part = _commands.Add(line, last.Version == 0 ? null : last.Part);
        _streams[e.Stream.Value] = new StreamEnd(last.Version + versions, part, last.HasGap || line.IsRemains);
        NoteOrder(line, part);
        _usedPartitions = Math.Max(_usedPartitions, partition.Value + 1);
        if (_statedPartitions is null && line.Json.BookPartitions is { } stated)
            (_statedPartitions, _placement) = (stated, PlacementIn(line));
        (Events, DeletedEvents) = line.IsRemains ? (Events, DeletedEvents + versions) : (Events + 1, DeletedEvents);
        Streams += last.Version == 0 ? 1 : 0;
        if (line.Json.BookRecords is { } records)
            Records.Add((line.Number, records));
        HasOnlyTenants &= isOwn
            || (e.Stream.Value.Split('/', 2) is [_, var key] && key.StartsWith(StreamId.TenantMark, StringComparison.Ordinal));
        HasPersonalData = HasPersonalData || EventJson.HasPersonalData(e);
    }

    /// <summary>The stated order counts only if all events have one.</summary>
    private void NoteOrder(ExportLine line, int part)
    {
        _lacksOrder |= line is { Json.Order: null, IsRemains: false };
        if (!_lacksOrder && line.Json.Order is { } order)
            _stated[FormattableString.Invariant($"{order} {part:x8}")] = part;
    }

    private PlacementRule PlacementIn(ExportLine line)
    {
        try
        {
            return PlacementRule.Parse(line.Json.BookPlacement ?? PlacementRule.Spread.ToString());
        }
        catch (DaybookException e)
        {
            throw _file.ErrorAt(line.Number, $"\"bookPlacement\" cannot be read, so export the book again: {e.Message}", e.Code, e);
        }
    }

    private void Complete(bool allowsPartial)
    {
        _tags.CheckComplete(stream => _streams[stream]?.HasGap == true);
        Own.Complete();
        _commands.Complete(allowsPartial);
        _tags.Dispose();
        _streams.Dispose();
        CommandOrder.Sort(_file, _commands, _lacksOrder ? [] : _stated.InOrder().Select(each => each.Value), _order);
        _stated.Dispose();
    }

    /// <summary>The last version of a stream so far, the part that has it, and whether some of its events were deleted.</summary>
    private readonly record struct StreamEnd(long Version, int Part, bool HasGap);
}
