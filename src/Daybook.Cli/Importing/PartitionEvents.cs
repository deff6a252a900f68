using System.Security.Cryptography;
using Daybook.Cli.Books;
using Daybook.Core.Log;
using Daybook.Core.Operations;

namespace Daybook.Cli.Importing;

/// <summary>
/// Makes the events that a book's partitions need in their own streams after an import: the ends of the imported timers, and every
/// erasure. It leaves out those that the book has, so an import can be repeated.
/// </summary>
/// <param name="exported">The timers and erasures of the file.</param>
/// <param name="layout">The layout of the book.</param>
internal sealed class PartitionEvents(PartitionStreams exported, BookLayout layout) : IDisposable
{
    private const int TimersAtOnce = 1000;

    private readonly StreamId[] _streams = StoredBook.OwnStreamsOf(layout.Partitions);

    /// <summary>The timers that would fire in the book, each with the version that set it.</summary>
    private readonly TemporaryMap<long> _pending = new();
    private readonly TemporaryMap<bool> _erasures = new();
    private readonly HashSet<StreamId> _withEnds = [];

    /// <summary>Takes each event that the book has or gets, those of a partition in order.</summary>
    public void Note(RecordedEvent e)
    {
        switch (e.Type)
        {
            case EventJson.Erasure:
                _erasures[KeyOf(e.Stream, e)] = true;
                break;
            case EventJson.TimerSet or EventJson.TimerCancelled when exported.HasTimers && EventJson.TimerOf(e) is { } timer:
                _pending[$"{timer}"] = e.Type == EventJson.TimerSet ? e.Version.Value : null;
                break;
            case EventJson.TimersEnded when exported.HasTimers:
                _withEnds.Add(e.Stream);
                foreach (var (timer, _) in (EventJson.TimersEndedBy(e) ?? []).Where(each => _pending[$"{each.Timer}"] == each.Version))
                    _pending[$"{timer}"] = null;
                break;
        }
    }

    /// <summary>The ends of timers that would fire again. A partition without any gets an empty one, which shows that it has timers.
    /// </summary>
    public IEnumerable<RecordedEvent> Ends()
    {
        foreach (var some in exported.Timers.Select(Shortened).Chunk(TimersAtOnce))
        {
            foreach (var timers in some.GroupBy(each => StoredBook.PartitionOf(each.Event.Stream, layout.Partitions, layout.Placement)))
            {
                var (stream, first) = (_streams[timers.Key.Value], timers.First().Event);
                var ended = timers.Where(each => each.Ends).Select(each => each.Event).ToList();
                if (_withEnds.Add(stream) || ended.Count > 0)
                    yield return Next(stream, first, EventJson.TimersEnded, EventJson.EndOfTimers(first, ended), tenant: null);
            }
        }
    }

    /// <summary>Each erasure, for each partition that lacks it.</summary>
    public IEnumerable<RecordedEvent> Erasures()
    {
        foreach (var (_, e, _) in exported.Erasures)
        {
            foreach (var stream in _streams.Where(stream => _erasures[KeyOf(stream, e)] is null))
            {
                _erasures[KeyOf(stream, e)] = true;
                yield return Next(stream, e, e.Type, e.Data, e.Metadata.Tenant);
            }
        }
    }

    public void Dispose()
    {
        _pending.Dispose();
        _erasures.Dispose();
    }

    private static string KeyOf(StreamId stream, RecordedEvent erasure) =>
        $"{stream} {Convert.ToHexString(SHA256.HashData(EventJson.Printed(erasure.Data.Span)))}";

    /// <summary>An event with version 0, for which the import chooses the next one. It has the time of its cause.</summary>
    private static RecordedEvent Next(StreamId stream, RecordedEvent cause, string type, ReadOnlyMemory<byte> body, string? tenant) => new(
        stream, default, default, type, body, new EventMetadata
        {
            CommandId = CommandId.From("daybook.import", $"{stream} {Convert.ToHexString(SHA256.HashData(body.Span))}"),
            Time = cause.Metadata.Time,
            Tenant = tenant,
        });

    /// <summary>Many timers are in memory together, so their headers are dropped.</summary>
    private (RecordedEvent Event, bool Ends) Shortened(ExportLine line) => (
        line.Event with { Metadata = line.Event.Metadata with { Headers = null } },
        exported.HasEnded(line) && _pending[$"{EventJson.TimerOf(line.Event)}"] == line.Event.Version.Value);
}
