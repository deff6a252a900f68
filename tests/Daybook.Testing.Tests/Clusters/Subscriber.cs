using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>
/// Subscribes to all events while a cluster fails, now in this process and now in that one. It keeps the text of its position together with
/// what it has seen, as an application does in one transaction; what a process that is gone had read is forgotten with it.
/// </summary>
internal sealed class Subscriber(SimulatedCluster cluster)
{
    private static readonly TimeSpan s_turn = TimeSpan.FromSeconds(1);
    private readonly Dictionary<string, List<object>> _seen = [];
    private string? _position;

    /// <summary>Clients use the book while somebody subscribes; in the end that one has seen what the book held before. A command that its
    /// client has left may come later.</summary>
    public static async Task RunAsync(SimulatedCluster cluster)
    {
        var (subscriber, workload, isOver) = (new Subscriber(cluster), new ClusterWorkload(cluster), false);
        await workload.FillAsync().ConfigureAwait(false);
        var following = subscriber.FollowAsync(() => isOver);
        await cluster.RunClientsAsync(4, _ => workload.UseAsync(10, TimeSpan.FromMilliseconds(200))).ConfigureAwait(false);
        await cluster.RestAsync().ConfigureAwait(false);
        var lists = await subscriber.StatesAsync<Listing>(ClusterWorkload.Lists).ConfigureAwait(false);
        var tills = await subscriber.StatesAsync<Till>(ClusterWorkload.Tills).ConfigureAwait(false);
        isOver = true;
        await following.ConfigureAwait(false);
        subscriber.Check("list", lists, list => list.Values, (Appended e) => e.Value);
        subscriber.Check("till", tills, till => till.Looks, (Moved e) => e.Look);
    }

    private async Task FollowAsync(Func<bool> isOver)
    {
        while (!isOver())
            await ReadOnAsync((streams, from, until) => streams.SubscribeAsync(from, cancellationToken: until)).ConfigureAwait(false);
        while (await ReadOnAsync((streams, from, until) => streams.ReadAllAsync(from, cancellationToken: until)).ConfigureAwait(false))
        {
        }
    }

    /// <returns>False when the read has ended by itself without an event.</returns>
    private async Task<bool> ReadOnAsync(Func<IEventStore, BookPosition?, CancellationToken, IAsyncEnumerable<BookEvent>> read)
    {
        var (from, most) = (_position is null ? null : BookPosition.Parse(_position), cluster.Random.Next(1, 30));
        var (found, wasCut) = await cluster.InsistAsync(async book =>
        {
            using var until = new CancellationTokenSource(s_turn, cluster.Time);
            var events = new List<BookEvent>();
            try
            {
                await foreach (var next in read(book.Streams, from, until.Token).ConfigureAwait(false))
                {
                    events.Add(next);
                    if (events.Count == most)
                        break;
                }
            }
            catch (OperationCanceledException) when (until.IsCancellationRequested)
            {
            }
            return (events, until.IsCancellationRequested);
        }).ConfigureAwait(false);
        found.ForEach(Take);
        return found.Count > 0 || wasCut;
    }

    private void Take(BookEvent next)
    {
        var recorded = next.Recorded;
        var seen = _seen.TryGetValue(recorded.Stream.Value, out var known) ? known : _seen[recorded.Stream.Value] = [];
        Expect(recorded.Version.Value == seen.Count + 1,
            $"after version {seen.Count} of '{recorded.Stream}' came version {recorded.Version.Value}, at {recorded.Position}");
        seen.Add(next.Deserialize());
        _position = next.Checkpoint.ToString();
    }

    private async Task<Dictionary<string, TState?>> StatesAsync<TState>(IEnumerable<string> keys)
        where TState : class
    {
        var states = new Dictionary<string, TState?>();
        foreach (var key in keys)
            states.Add(key, (await cluster.ReadAsync<TState>(key).ConfigureAwait(false)).State);
        return states;
    }

    private void Check<TState, TEvent>(string category, Dictionary<string, TState?> states, Func<TState, long[]> folded,
        Func<TEvent, long> single)
        where TState : class
    {
        foreach (var (key, state) in states)
        {
            var (held, seen) = (state is null ? [] : folded(state),
                _seen.GetValueOrDefault($"{category}/{key}", []).Cast<TEvent>().Select(single).ToArray());
            Expect(seen.Take(held.Length).SequenceEqual(held),
                $"{category} '{key}' held {string.Join(", ", held)}, and {string.Join(", ", seen)} was seen");
        }
    }

    private static void Expect(bool holds, string otherwise)
    {
        if (!holds)
            throw new SimulationException($"subscription: {otherwise}");
    }
}
