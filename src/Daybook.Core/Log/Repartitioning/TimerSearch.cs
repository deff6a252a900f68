namespace Daybook.Core.Log;

/// <summary>
/// Finds the aggregates of adopted timers that are stored under the partition's own stream. The id of a timer's command is a hash of its
/// stream, so trying every stream finds it. That can take minutes, which is why the adoption leaves it to a re-partitioning.
/// </summary>
/// <param name="source">The journal of the timers.</param>
/// <param name="cancellationToken">Stops the search.</param>
internal sealed class TimerSearch(SourceJournal source, CancellationToken cancellationToken)
{
    /// <summary>The streams of the timers in the current entry, by the ids of their commands.</summary>
    private readonly Dictionary<Guid, StreamId> _found = [];
    private PartitionState? _point;

    /// <summary>The category of the last timer that was found, which is searched first.</summary>
    private string _prefix = "";

    /// <summary>The streams that were found for the current entry.</summary>
    public IEnumerable<string> Streams => _found.Values.Select(stream => stream.Value);

    public static bool IsNeeded(in JournalRecord record) => PartitionMap.IsOwnStream(record.Groups.Next().Stream);

    /// <summary>Searches for all timers in an entry of the <see cref="TimerLedger"/> together.</summary>
    public async ValueTask PrepareAsync(JournalEntry entry, JournalManifest manifest)
    {
        _found.Clear();
        if (WantedIn(entry, manifest) is not { Count: > 0 } wanted)
            return;
        await source.RefreshAsync(cancellationToken).ConfigureAwait(false);
        if (source.PointIfTruncated is not { } point)
            return;
        _point ??= await source.ReadStateAsync(point, cancellationToken).ConfigureAwait(false);
        if (_prefix.Length > 0)
            await SearchAsync(_point, _prefix, wanted).ConfigureAwait(false);
        if (wanted.Count > 0)
            await SearchAsync(_point, "", wanted).ConfigureAwait(false);
    }

    /// <returns>Null if no stream of the partition has set the timer.</returns>
    public StreamId? StreamOf(in JournalRecord record) =>
        TimerIn(record) is var (command, _) && _found.TryGetValue(command, out var stream) ? stream : null;

    private static (Guid Command, RecordedEvent Adopted)? TimerIn(in JournalRecord record) =>
        TimerHistory.EventsIn(record, default) is [var adopted, ..] && Guid.TryParse(adopted.Metadata.CorrelationId, out var command)
            ? (command, adopted)
            : null;

    private static Dictionary<Guid, RecordedEvent> WantedIn(JournalEntry entry, JournalManifest manifest)
    {
        var wanted = new Dictionary<Guid, RecordedEvent>();
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            if (TimerLedger.Counts(record, manifest) && IsNeeded(record) && TimerIn(record) is var (command, adopted))
                wanted[command] = adopted;
        }
        return wanted;
    }

    private async ValueTask SearchAsync(PartitionState point, string prefix, Dictionary<Guid, RecordedEvent> wanted)
    {
        await foreach (var (name, head) in source.ListAsync(point, prefix, cancellationToken).ConfigureAwait(false))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var stream = new StreamId(name);
            foreach (var (command, adopted) in wanted)
            {
                if (head.Version < adopted.Version.Value
                    || IdempotencyId.Of(TimerLedger.Table, adopted with { Stream = stream }).ToCommandId().Value != command)
                    continue;
                (_found[command], _prefix) = (stream, name[..(name.IndexOf('/', StringComparison.Ordinal) + 1)]);
                wanted.Remove(command);
            }
            if (wanted.Count == 0)
                return;
        }
    }
}
