using Daybook.Messaging;
using Daybook.Reactions;
using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Sends commands while a cluster fails. It compares what live consumers got with a later read of the same view, and that order
/// with the clients' history.</summary>
internal sealed class OrderCheck(SimulatedCluster cluster, bool isSpread)
{
    private readonly List<Sent> _history = [];
    private readonly List<BookEvent> _followed = [];
    private int _moment;

    /// <summary>Happens three times while the clients send.</summary>
    public Action? Disturbance { get; init; }

    public static DaybookBuilder NewBook() => new DaybookBuilder().AddHandlers(typeof(Bells)).AddReaction<Listener>()
        .AddOrderedOutlet("belfry", new Belfry(), start: ReactionStart.Beginning)
        .AddProjection<ChainProjection, Chain>().AddProjection<WatermarkProjection, Watermarks>();

    public async Task RunAsync()
    {
        var (heard, published) = (Listener.Heard = [], Belfry.Published = []);
        var work = cluster.RunClientsAsync(4, SendAsync);
        while (!work.IsCompleted)
            await FollowAsync().ConfigureAwait(false);
        await work.ConfigureAwait(false);
        await cluster.RestAsync().ConfigureAwait(false);
        var commands = await cluster.InsistAsync(Bells.ByCommandAsync).ConfigureAwait(false);
        while (_followed.Count < commands.Count || heard.Intersect(published).Count() < commands.Count
            || await ShownAsync().ConfigureAwait(false) is not ({ } whole, { } marked) || whole.Count + marked.Count < 2 * commands.Count)
            await FollowAsync().ConfigureAwait(false);
        var records = await cluster.InsistAsync(Bells.ByRecordAsync).ConfigureAwait(false);

        Expect(await ShownAsync().ConfigureAwait(false) == (Chain.Of(commands), Chain.Of(records)), "a projection differs from a read");
        Expect(_followed.Select(each => each.Deserialize()).SequenceEqual(records), "a subscriber differs from a read");
        Expect(heard.Distinct().SequenceEqual(commands), "a reaction differs from a read");
        Expect(published.Distinct().SequenceEqual(records), "an outlet differs from a read");
        CheckHistory(commands);
    }

    private static void Expect(bool holds, string otherwise)
    {
        if (!holds)
            throw new SimulationException($"order: {otherwise}");
    }

    /// <summary>With several owners and clocks that differ, only the replies of the sending process count.</summary>
    private void CheckHistory(List<Rang> events)
    {
        var places = events.Index().Where(each => each.Item.Part == 0).ToDictionary(each => each.Item.Command, each => each.Index);
        Expect(events.Index().All(each => Math.Abs(each.Index - places[each.Item.Command]) == each.Item.Part), "a command is torn apart");
        foreach (var earlier in _history)
        {
            var later = _history.Find(each => earlier.Answered < each.Number && places[each.Number] < places[earlier.Number]
                && (!isSpread || each.Senders.TrueForAll(sender => sender == earlier.Senders[^1])));
            Expect(later is null, $"command {later?.Number} was sent after the reply to {earlier.Number}, but comes before it");
        }
    }

    private async Task SendAsync(int client)
    {
        for (var i = 0; i < 20; i++)
        {
            var (number, id, senders) = (++_moment, cluster.NewId(), new List<Book>());
            var command = Bells.Any(cluster.Random, number);
            Assert.IsType<Outcome.Accepted>(await cluster.SettleAsync(book =>
            {
                senders.Add(book);
                return book.SendAsync(command, id);
            }).ConfigureAwait(false));
            _history.Add(new Sent(number, ++_moment, senders));
            if (_history.Count % 21 == 0)
                Disturbance?.Invoke();
            await Task.Delay(TimeSpan.FromMilliseconds(cluster.Random.Next(2) * 600), cluster.Time).ConfigureAwait(false);
        }
    }

    private ValueTask<(Chain?, Chain?)> ShownAsync() => cluster.InsistAsync(async book => (
        await book.ReadModel<Chain>().GetAsync(Chain.Key).ConfigureAwait(false),
        (await book.ReadModel<Watermarks>().GetAsync(Chain.Key).ConfigureAwait(false))?.Chain));

    /// <summary>Subscribes for a while in some process, from where the last call ended.</summary>
    private async Task FollowAsync() => _followed.AddRange(await cluster.InsistAsync(async book =>
    {
        using var until = new CancellationTokenSource(TimeSpan.FromSeconds(1.5), cluster.Time);
        var (found, from) = (new List<BookEvent>(), _followed is [.., var last] ? last.Checkpoint : null);
        try
        {
            await foreach (var next in book.Streams.SubscribeAsync(from, null, until.Token).ConfigureAwait(false))
                found.Add(next);
        }
        catch (OperationCanceledException) when (until.IsCancellationRequested)
        {
        }
        return found;
    }).ConfigureAwait(false));

    /// <param name="Number">The moment of the first attempt.</param>
    /// <param name="Answered">The moment of the reply.</param>
    /// <param name="Senders">The process of each attempt.</param>
    private sealed record Sent(int Number, int Answered, List<Book> Senders);
}
