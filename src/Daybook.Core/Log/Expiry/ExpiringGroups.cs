namespace Daybook.Core.Log;

/// <summary>Prepares streams for the loss of their events.</summary>
/// <param name="streams">The version of the last event that could go, by stream.</param>
/// <param name="cancellationToken">Stops it.</param>
/// <returns>The version of the last event that may go, for the streams that have one.</returns>
internal delegate ValueTask<IReadOnlyDictionary<string, long>> ReleaseEvents(
    IReadOnlyDictionary<string, long> streams, CancellationToken cancellationToken);

/// <summary>
/// Chooses the event groups of a closed ledger that expire. A ledger can have millions of streams, so only a window of them is in memory,
/// and the result is one bit for each group.
/// </summary>
/// <param name="isDue">Whether events of a stream may expire in this ledger.</param>
/// <param name="keeps">Exempts events.</param>
/// <param name="release">Decides about the streams of a window.</param>
internal sealed class ExpiringGroups(Func<ReadOnlySpan<char>, bool> isDue, KeepsGroup keeps, ReleaseEvents release)
{
    private const int EntriesAtOnce = 64;

    private readonly List<(long Number, string Stream, long Version)> _window = [];
    private readonly List<ulong> _bits = [];
    private long _groups;

    public int WindowGroups { get; init; } = 65_536;

    /// <summary>How many streams lose events. One that does so in several windows is counted for each.</summary>
    public int Streams { get; private set; }

    /// <summary>Whether a group expires.</summary>
    /// <param name="number">Its place among all groups of the ledger, from 0.</param>
    public bool Contains(long number) => number >> 6 < _bits.Count && (_bits[(int)(number >> 6)] & (1UL << (int)(number & 63))) != 0;

    /// <summary>Goes through all entries of the ledger, and calls <paramref name="pace"/> now and then to leave time to others.</summary>
    public async ValueTask ChooseAsync(
        IAsyncEnumerable<JournalEntry> entries, Func<CancellationToken, ValueTask> pace, CancellationToken cancellationToken)
    {
        var count = 0;
        await foreach (var entry in entries.ConfigureAwait(false))
        {
            Add(entry);
            if (_window.Count >= WindowGroups)
                await ReleaseAsync(cancellationToken).ConfigureAwait(false);
            if (++count % EntriesAtOnce == 0)
                await pace(cancellationToken).ConfigureAwait(false);
        }
        await ReleaseAsync(cancellationToken).ConfigureAwait(false);
    }

    private void Add(JournalEntry entry)
    {
        Span<char> buffer = stackalloc char[StreamId.MaxLength];
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            for (var groups = record.Groups; groups.Left > 0; _groups++)
            {
                var group = groups.Next();
                var name = buffer[..StreamTable.Decode(group.Stream, buffer)];
                if (isDue(name) && LedgerSurvey.CanExpire(group) && !keeps(record, name, group))
                    _window.Add((_groups, name.ToString(), group.LastVersion));
            }
        }
    }

    private async ValueTask ReleaseAsync(CancellationToken cancellationToken)
    {
        var streams = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var (_, stream, version) in _window)
            streams[stream] = Math.Max(streams.GetValueOrDefault(stream), version);
        var released = await release(streams, cancellationToken).ConfigureAwait(false);
        foreach (var (number, stream, _) in _window.Where(group => group.Version <= released.GetValueOrDefault(group.Stream)))
        {
            while (_bits.Count <= number >> 6)
                _bits.Add(0);
            _bits[(int)(number >> 6)] |= 1UL << (int)(number & 63);
            Streams += streams.Remove(stream) ? 1 : 0;
        }
        _window.Clear();
    }
}
