using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>
/// Reads several streams as of a time without splitting a transaction. Each stream is first read alone. If a command then counts in one
/// and not in another, it is dropped with all that follows it, as <see cref="EarlierCut"/> does for journals. That happens where times are
/// out of order, and for transactions that commit during the read.
/// </summary>
/// <param name="count">How many streams there are.</param>
/// <param name="fold">Reads one of them alone.</param>
/// <param name="list">Runs <see cref="AsOfReader.ListAsync"/> on a new look at one. That look must show its part of every transaction
/// that an earlier fold has seen in another stream.</param>
internal sealed class AsOfCut(
    int count, Func<int, AsOfPoint, ValueTask<PastState>> fold, Func<int, AsOfPoint, ValueTask<List<DatedRecord>>> list)
{
    private const int AtOnce = 16;

    public async ValueTask<PastState[]> ReadAsync(AsOfPoint point)
    {
        var states = await EachAsync(i => fold(i, point)).ConfigureAwait(false);
        if (count == 1)
            return states;
        var ends = Array.ConvertAll(states, state => state.Version);
        var listed = point;
        for (var start = long.MaxValue; listed.Start < start;)
        {
            start = listed.Start;
            var records = await EachAsync(i => list(i, listed with { Version = ends[i] })).ConfigureAwait(false);
            listed = point with { Start = Math.Min(start, Close(records, ends)) };
        }
        return await EachAsync(i => ends[i] == states[i].Version ? new(states[i]) : fold(i, listed with { Version = ends[i] }))
            .ConfigureAwait(false);
    }

    /// <summary>Moves the ends back until no record before them belongs to a command that has a record after them.</summary>
    /// <returns>A time that is before every record of those commands.</returns>
    private static long Close(List<DatedRecord>[] records, long[] ends)
    {
        var all = records.SelectMany((each, stream) => each.Select(record => (Stream: stream, Record: record))).ToList();
        var byCommand = all.ToLookup(each => each.Record.Command);
        var dropped = new Stack<DatedRecord>(all.Where(each => each.Record.FirstVersion > ends[each.Stream]).Select(each => each.Record));
        var before = long.MaxValue;
        while (dropped.TryPop(out var lost))
        {
            before = Math.Min(before, Math.Max(0, lost.Time - lost.Slack - 1));
            foreach (var (stream, other) in byCommand[lost.Command])
            {
                if (other.FirstVersion > ends[stream] || Math.Abs(other.Time - lost.Time) > Math.Max(other.Slack, lost.Slack))
                    continue;
                foreach (var later in records[stream].Where(each => each.FirstVersion >= other.FirstVersion))
                {
                    if (later.FirstVersion <= ends[stream])
                        dropped.Push(later);
                }
                ends[stream] = other.FirstVersion - 1;
            }
        }
        return before;
    }

    private async ValueTask<T[]> EachAsync<T>(Func<int, ValueTask<T>> read)
    {
        var results = new List<T>(count);
        foreach (var some in Enumerable.Range(0, count).Chunk(AtOnce))
            results.AddRange(await Task.WhenAll(some.Select(async i => await read(i).ConfigureAwait(false))).ConfigureAwait(false));
        return [.. results];
    }
}
