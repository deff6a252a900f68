using Daybook.Cli.Books;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Memory;

namespace Daybook.Cli.Importing;

/// <summary>What an <see cref="ExportFile"/> holds. Reading it checks the whole file, before anything is written.</summary>
internal sealed class ExportContents : IDisposable
{
    private const string OwnStreamPrefix = "daybook.timers/";
    private const string TimerSet = "daybook.command-scheduled.v1";
    private const string TimersEnded = "daybook.timers-ended.v1";

    private readonly ExportFile _file;
    private readonly ExportedTags _tags;
    private readonly ExportedCommands _commands;
    private readonly TemporaryMap<StreamEnd> _streams = new();
    private readonly List<(long Number, StreamId Stream, PartitionId Partition)> _ownStreams = [];
    private readonly Dictionary<PartitionId, long> _firstTimers = [];
    private readonly HashSet<PartitionId> _withTimerEnds = [];
    private readonly TemporaryList<int> _order = new();
    private int _usedPartitions;
    private int? _statedPartitions;
    private PlacementRule _placement = PlacementRule.Spread;

    public ExportContents(ExportFile file) => (_file, _tags, _commands) = (file, new ExportedTags(file), new ExportedCommands(file));

    public long Events { get; private set; }

    public long Streams { get; private set; }

    /// <summary>The coordination records of the exported book, with their line. Files that were joined have several sets.</summary>
    public List<(long Number, IReadOnlyDictionary<string, byte[]> Records)> Records { get; } = [];

    /// <summary>The lines of each command, in the order in which to import them.</summary>
    public IEnumerable<LineRange[]> Commands =>
        _order.Range(0, _order.Count).Select(first => _commands.PartsWith(first).Order().Select(part => _commands[part].Lines).ToArray());

    /// <summary>The layout of the exported book. A file of 0.2.0 does not state the partition count: a book with timers has events in
    /// every partition, but in others the last ones may be empty.</summary>
    public BookLayout Layout => field ??= new(
        _statedPartitions ?? (_withTimerEnds.Count > 0 ? _usedPartitions : Math.Max(_usedPartitions, new DaybookOptions().Partitions)),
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

    /// <summary>Checks that each partition's own stream stays with the aggregates whose timers it ends.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has another layout.</exception>
    public void CheckLayout(BookLayout layout)
    {
        var partitions = layout.Partitions;
        var moved = _ownStreams.FindIndex(own => StoredBook.PartitionOf(own.Stream, partitions) != own.Partition);
        if (moved >= 0 || (_withTimerEnds.Count > 0 && partitions != Layout.Partitions))
            throw _file.ErrorAt(_ownStreams.Count > 0 ? _ownStreams[Math.Max(moved, 0)].Number : 1,
                "Timers and erased personal data need the partition count of the exported book, but this book has " +
                $"{partitions} partitions. Import into a new book with the original count as --partitions.");
        if (_withTimerEnds.Count > 0 && !layout.Placement.Equals(_placement))
            throw _file.ErrorAt(_ownStreams.Count > 0 ? _ownStreams[0].Number : 1,
                $"Timers need the placement rule of the exported book, '{_placement}', but this book has '{layout.Placement}'. " +
                "Import into a new book without --placement, and then run 'daybook repartition'.");
    }

    public void Dispose()
    {
        _tags.Dispose();
        _commands.Dispose();
        _streams.Dispose();
        _order.Dispose();
    }

    private void Add(ExportLine line)
    {
        var (e, partition) = (line.Event, line.Event.Position.Partition);
        var last = _streams[e.Stream.Value] ?? default;
        var expected = last.Version + 1;
        _tags.Add(line);
        if (e.Version.Value != expected)
            throw _file.ErrorAt(line.Number, $"Stream '{e.Stream}' continues with version {e.Version}, but {expected} was expected. " + (
                e.Version.Value < expected ? "Remove the repeated lines."
                : "Export without filters, and with --copies if the book uses tags or unique values. If it has truncated or expired " +
                    "events, use 'daybook backup' and 'restore'."));
        _streams[e.Stream.Value] = new StreamEnd(expected, _commands.Add(line, expected == 1 ? null : last.Part));
        _usedPartitions = Math.Max(_usedPartitions, partition.Value + 1);
        if (_statedPartitions is null && line.Json.BookPartitions is { } stated)
            (_statedPartitions, _placement) = (stated, PlacementIn(line));
        Events++;
        Streams += expected == 1 ? 1 : 0;
        if (line.Json.BookRecords is { } records)
            Records.Add((line.Number, records));
        if (expected == 1 && e.Stream.Value.StartsWith(OwnStreamPrefix, StringComparison.Ordinal))
            _ownStreams.Add((line.Number, e.Stream, partition));
        if (e.Type == TimerSet)
            _firstTimers.TryAdd(partition, line.Number);
        else if (e.Type == TimersEnded)
            _withTimerEnds.Add(partition);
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
        _tags.CheckComplete();
        foreach (var (partition, number) in _firstTimers)
        {
            if (!_withTimerEnds.Contains(partition))
                throw _file.ErrorAt(number, "The event sets a timer, but the file does not record which timers have fired, so they " +
                    "would all fire again. Export the whole book, without filters. If 0.1.0 wrote it, first start the " +
                    "application on it once with this release.");
        }
        _commands.Complete(allowsPartial);
        _tags.Dispose();
        _streams.Dispose();
        CommandOrder.Sort(_file, _commands, _order);
    }

    /// <summary>The last version of a stream so far, and the part that has it.</summary>
    private readonly record struct StreamEnd(long Version, int Part);
}
