namespace Daybook.Servers.Histories;

/// <summary>A document that a query must not have returned.</summary>
/// <param name="Reader">Who made the query.</param>
/// <param name="Key">The key of the document.</param>
/// <param name="Shown">How many events it had.</param>
/// <param name="Acknowledged">How many were acknowledged before the query began.</param>
/// <param name="Sent">How many were sent before it ended.</param>
public sealed record WrongDocument(string Reader, string Key, int Shown, int Acknowledged, int Sent)
{
    /// <summary>Whether it lacks an event. Otherwise it has one twice.</summary>
    public bool IsStale => Shown < Acknowledged;
}

/// <summary>
/// Checks queries of a read model whose documents count their events. Each must show every event that any client saw acknowledged before
/// it began, and no more than were sent. It is thread-safe.
/// </summary>
/// <remarks>Send one command at a time for each key. Otherwise an event that is still in flight could hide one that is missing.</remarks>
/// <param name="recent">A query reads the documents of this many events, the last that were acknowledged.</param>
public sealed class CurrentQueryChecker(int recent)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _sent = [];
    private readonly Dictionary<string, int> _acknowledged = [];
    private readonly List<string> _order = [];
    private readonly List<WrongDocument> _wrong = [];
    private readonly Dictionary<string, int> _answered = [];

    /// <summary>What the queries so far got wrong.</summary>
    public IReadOnlyList<WrongDocument> Wrong => Locked(_wrong.ToArray);

    /// <summary>How many events were acknowledged.</summary>
    public int Events => Locked(() => _order.Count);

    /// <summary>How many queries had a result.</summary>
    public int Answered => Locked(() => _answered.Values.Sum());

    /// <summary>How many queries of one reader had a result.</summary>
    public int AnsweredBy(string reader) => Locked(() => _answered.GetValueOrDefault(reader));

    /// <summary>Sends a command.</summary>
    /// <param name="keys">For each of its events, the document that counts it.</param>
    /// <param name="send">Returns its final outcome, which must be an acceptance.</param>
    public async Task SendAsync(IReadOnlyList<string> keys, Func<Task<Outcome>> send)
    {
        lock (_gate)
            Count(_sent, keys);
        if (await send() is not Outcome.Accepted and var outcome)
            throw new InvalidOperationException($"A command was not accepted: {outcome}");
        lock (_gate)
        {
            Count(_acknowledged, keys);
            _order.AddRange(keys);
        }
    }

    /// <summary>Makes a query. A refusal is no wrong result.</summary>
    /// <param name="reader">Who makes it.</param>
    /// <param name="read">Returns the count of each key in one query, with 0 for a missing document.</param>
    public async Task QueryAsync(string reader, Func<string[], Task<int[]>> read)
    {
        var expected = Locked(() => _order.TakeLast(recent).Distinct().Select(key => (Key: key, Least: _acknowledged[key])).ToArray());
        int[] shown;
        try
        {
            shown = await read(Array.ConvertAll(expected, each => each.Key));
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Unavailable or ErrorCode.Closed)
        {
            return;
        }
        lock (_gate)
        {
            Count(_answered, [reader]);
            _wrong.AddRange(expected.Select((each, index) => new WrongDocument(reader, each.Key, shown[index], each.Least, _sent[each.Key]))
                .Where(document => document.IsStale || document.Shown > document.Sent));
        }
    }

    private static void Count(Dictionary<string, int> counts, IEnumerable<string> keys)
    {
        foreach (var key in keys)
            counts[key] = counts.GetValueOrDefault(key) + 1;
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
            return read();
    }
}
