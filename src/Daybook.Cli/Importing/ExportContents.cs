namespace Daybook.Cli.Importing;

/// <summary>What an <see cref="ExportFile"/> holds. Reading it checks the whole file, before anything is written.</summary>
internal sealed class ExportContents
{
    private const string OwnStreamPrefix = "daybook.timers/";
    private const string TimerSet = "daybook.command-scheduled.v1";
    private const string TimersEnded = "daybook.timers-ended.v1";

    private readonly ExportFile _file;
    private readonly Dictionary<StreamId, long> _versions = [];
    private readonly List<ExportLine> _ownStreams = [];
    private readonly Dictionary<PartitionId, long> _firstTimers = [];
    private readonly HashSet<PartitionId> _withTimerEnds = [];
    private int _partitions;

    private ExportContents(ExportFile file) => (_file, Tags) = (file, new ExportedTags(file));

    public ExportedTags Tags { get; }

    public long Events { get; private set; }

    public int Streams => _versions.Count;

    /// <summary>The partition count for a new book. A book with timers has events in every partition; in others the last ones may be
    /// empty.</summary>
    public int Partitions => _withTimerEnds.Count > 0 ? _partitions : Math.Max(_partitions, new DaybookOptions().Partitions);

    /// <summary>Whether it is the stream in which a partition records the ends of its timers and erasures of personal data.</summary>
    public static bool IsOwnStream(StreamId stream) => stream.Value.StartsWith(OwnStreamPrefix, StringComparison.Ordinal);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a line cannot be imported.</exception>
    public static ExportContents Of(ExportFile file, CancellationToken cancellationToken)
    {
        var contents = new ExportContents(file);
        foreach (var line in file.Read(cancellationToken))
            contents.Add(line);
        contents.Tags.CheckComplete();
        foreach (var (partition, number) in contents._firstTimers)
        {
            if (!contents._withTimerEnds.Contains(partition))
                throw file.ErrorAt(number, "The event sets a timer, but the file does not record which timers have fired, so they would " +
                    "all fire again. Export the whole book, without filters.");
        }
        return contents;
    }

    /// <summary>Checks that each partition's own stream stays with the aggregates whose timers it ends.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has another number of partitions.</exception>
    public void CheckPartitions(Book book)
    {
        var node = IBookHost.Of(book).Node;
        var moved = _ownStreams.Find(line => node.PartitionOf(line.Event.Stream) != line.Event.Position.Partition);
        if (moved is not null || (_withTimerEnds.Count > 0 && book.Partitions.Count != _partitions))
            throw _file.ErrorAt(moved?.Number ?? _ownStreams.FirstOrDefault()?.Number ?? 1,
                "Timers and erased personal data need the partition count of the exported book, but this book has " +
                $"{book.Partitions.Count} partitions. Import into a new book with the original count as --partitions.");
    }

    private void Add(ExportLine line)
    {
        var (e, partition) = (line.Event, line.Event.Position.Partition);
        var expected = _versions.GetValueOrDefault(e.Stream) + 1;
        Tags.Add(line);
        if (e.Version.Value != expected)
            throw _file.ErrorAt(line.Number, $"Stream '{e.Stream}' continues with version {e.Version}, but {expected} was expected. " + (
                e.Version.Value < expected ? "Remove the repeated lines."
                : "Export without filters, and with --copies if the book uses tags or unique values. If it has truncated or expired " +
                    "events, use 'daybook backup' and 'restore'."));
        (_versions[e.Stream], _partitions) = (expected, Math.Max(_partitions, partition.Value + 1));
        Events++;
        if (expected == 1 && IsOwnStream(e.Stream))
            _ownStreams.Add(line);
        if (e.Type == TimerSet)
            _firstTimers.TryAdd(partition, line.Number);
        else if (e.Type == TimersEnded)
            _withTimerEnds.Add(partition);
    }
}
