using System.Runtime.CompilerServices;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Looks up several streams in rounds. Each round follows every name as far as the entries at hand allow, and then reads the missing
/// entries together, each of them once. One caller at a time.
/// </summary>
/// <param name="runs">Newest first.</param>
/// <param name="seed">The key of the index.</param>
internal sealed class HeadLookup(HeadRunReader[] runs, long seed)
{
    private readonly Dictionary<(HeadRunReader Run, int Entry), object?> _entries = [];
    private readonly List<(HeadRunReader Run, int Entry)> _missing = [];

    /// <returns>A complete head for each name, with version 0 if there is no such stream.</returns>
    public async ValueTask<StoredHead[]> FindAsync(string[] names, CancellationToken cancellationToken)
    {
        foreach (var run in runs)
            run.CountLookups(names.Length);
        for (var heads = new StoredHead[names.Length]; ;)
        {
            for (var i = 0; i < names.Length; i++)
                heads[i] = heads[i].IsComplete ? heads[i] : TryFind(names[i]);
            if (_missing.Count == 0)
                return heads;
            var read = await ReadMissingAsync(cancellationToken).ConfigureAwait(false);
            for (var i = 0; i < read.Length; i++)
                _entries[_missing[i]] = read[i];
            _missing.Clear();
        }
    }

    /// <summary>Goes through the runs that may have a stream until its head is complete. It does not stop at a missing entry of a run
    /// without a filter, because most such runs do not have the stream.</summary>
    /// <returns>The default value if entries are missing.</returns>
    [SkipLocalsInit]
    private StoredHead TryFind(string name)
    {
        var key = HeadKeys.OfHead(name, stackalloc byte[HeadKeys.MostBytes]);
        var (hash, head, isMissing) = (HeadKeys.Hash(key, seed), default(StoredHead), false);
        foreach (var run in runs)
        {
            var filter = run.Filter;
            if (filter?.MayContain(hash) == false)
                continue;
            var block = BlockOf(run, key);
            if (block is null && filter is not null)
                return default;
            isMissing |= block is null;
            if (!isMissing && (head = head.Over(block!.Find(key))).IsComplete)
                break;
        }
        return isMissing ? default : head with { IsComplete = true };
    }

    private HeadBlock? BlockOf(HeadRunReader run, ReadOnlySpan<byte> key)
    {
        var entry = run.Run.Root;
        for (var level = 0; level < run.Run.Height; level++)
        {
            if (Get(run, entry) is not KeyPage page)
                return null;
            entry = page.EntryOf(key);
        }
        return (HeadBlock?)Get(run, entry);
    }

    private object? Get(HeadRunReader run, int entry)
    {
        if (run.Cached(entry) is { } cached)
            return cached;
        if (_entries.TryAdd((run, entry), null))
            _missing.Add((run, entry));
        return _entries[(run, entry)];
    }

    /// <summary>Starts all reads at once, so that a store can send them as one request.</summary>
    private Task<object[]> ReadMissingAsync(CancellationToken cancellationToken)
    {
        using var burst = CallBurst.Begin();
        return Task.WhenAll(_missing.ConvertAll(missing => missing.Run.LoadAsync(missing.Entry, cancellationToken)));
    }
}
