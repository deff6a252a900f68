using Daybook.Cli.Books;
using Daybook.Core.Log;
using Daybook.Core.Operations;

namespace Daybook.Cli.Importing;

/// <summary>
/// What an export has of timers and erasures. Each partition records the ends of its timers, and every erasure, in a stream of its own.
/// Those streams can be copied only if they are whole and the book has the same layout. Otherwise <see cref="PartitionEvents"/> writes
/// what they stand for.
/// </summary>
internal sealed class PartitionStreams(ExportFile file) : IDisposable
{
    private readonly Dictionary<StreamId, (long Version, PartitionId Partition)> _streams = [];
    private readonly HashSet<PartitionId> _withTimers = [];
    private readonly Dictionary<PartitionId, long> _firstUnstated = [];
    private readonly HashSet<PartitionId> _withEnds = [];
    private readonly TemporaryList<LineRange> _timers = new();
    private readonly TemporaryList<LineRange> _erasures = new();

    /// <summary>The timers that have ended. It is needed only for lines that do not say so themselves.</summary>
    private readonly TemporaryMap<bool> _ended = new();
    private bool _hasGaps;
    private long _firstUnreadable;

    /// <summary>How many lines these streams have.</summary>
    public long Events { get; private set; }

    public int Streams => _streams.Count;

    public bool HasEnds => _withEnds.Count > 0;

    public bool HasTimers => _timers.Count > 0;

    /// <summary>The lines that set timers; none if the tool cannot read them.</summary>
    public IEnumerable<ExportLine> Timers => _firstUnreadable == 0 ? Read(_timers) : [];

    /// <summary>The erasures, each as often as the file has it.</summary>
    public IEnumerable<ExportLine> Erasures => Read(_erasures);

    /// <summary>Takes the next line of the file, whatever its stream.</summary>
    public void Add(ExportLine line)
    {
        var (e, partition) = (line.Event, line.Event.Position.Partition);
        if (e.Type == EventJson.TimerSet)
            AddTimer(line, partition);
        if (!EventJson.IsPartitionStream(e.Stream))
            return;
        _hasGaps |= e.Version.Value != _streams.GetValueOrDefault(e.Stream).Version + 1;
        _streams[e.Stream] = (e.Version.Value, partition);
        Events++;
        if (e.Type == EventJson.Erasure)
            _erasures.Add(line.Range);
        else if (e.Type == EventJson.TimersEnded)
            AddEnds(line, partition);
    }

    /// <summary>Call it after the last line.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not known whether a timer has ended.</exception>
    public void Complete()
    {
        foreach (var (partition, number) in _firstUnstated)
        {
            if (_hasGaps || !_withEnds.Contains(partition))
                throw file.ErrorAt(number, "The event sets a timer, but the file does not record which timers have fired, so they " +
                    "would all fire again. Export the book again with this release. If its serializer does not write JSON, export " +
                    "all of it, without filters.");
        }
    }

    /// <summary>Whether the streams can be copied into a book as they are.</summary>
    public bool Fit(BookLayout layout, BookLayout exported) => !_hasGaps && _withTimers.IsSubsetOf(_withEnds)
        && _streams.All(own => StoredBook.PartitionOf(own.Key, layout.Partitions) == own.Value.Partition)
        && (!HasEnds || layout == exported);

    /// <summary>Call it before the streams are left out.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the tool cannot write ends for these timers.</exception>
    public void RequireReadable(BookLayout exported)
    {
        if (_firstUnreadable > 0)
            throw file.ErrorAt(_firstUnreadable, "The event belongs to a timer, but its body is not the JSON that the tool can read. " +
                $"Such timers can be imported only from a whole export, into a new book with {exported}.");
    }

    public bool HasEnded(ExportLine timer) => timer.Json.Timer is { } state
        ? state == EventJson.EndedTimer
        : _ended[KeyOf(EventJson.TimerOf(timer.Event)!.Value, timer.Event.Version.Value)] is not null;

    public void Dispose()
    {
        _timers.Dispose();
        _erasures.Dispose();
        _ended.Dispose();
    }

    private static string KeyOf(Guid timer, long version) => FormattableString.Invariant($"{timer:N}/{version}");

    private void AddTimer(ExportLine line, PartitionId partition)
    {
        _timers.Add(line.Range);
        _withTimers.Add(partition);
        if (line.Json.Timer is null)
            _firstUnstated.TryAdd(partition, line.Number);
        if (_firstUnreadable == 0 && EventJson.TimerOf(line.Event) is null)
            _firstUnreadable = line.Number;
    }

    private void AddEnds(ExportLine line, PartitionId partition)
    {
        _withEnds.Add(partition);
        if (_firstUnstated.Count == 0)
            return;
        var ended = EventJson.TimersEndedBy(line.Event);
        if (_firstUnreadable == 0 && ended is null)
            _firstUnreadable = line.Number;
        foreach (var (timer, version) in ended ?? [])
            _ended[KeyOf(timer, version)] = true;
    }

    private IEnumerable<ExportLine> Read(TemporaryList<LineRange> lines) =>
        lines.Range(0, lines.Count).Select(range => file.Read(range, CancellationToken.None).First());
}
