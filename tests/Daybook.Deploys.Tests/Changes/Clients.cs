namespace Daybook.Deploys.Tests.Changes;

/// <summary>Sends commands to all serving nodes, and compares each reply with the plain model. Each client has its own keys, so the order
/// of the commands of an aggregate is known.</summary>
internal sealed class Clients : IAsyncDisposable
{
    private const int Count = 2;
    private const int KeysPerClient = 4;

    private static readonly TimeSpan s_thinkTime = TimeSpan.FromMilliseconds(50);

    private readonly Fleet _fleet;
    private readonly PlainModel _model;
    private readonly Func<string, bool> _isExpected;
    private readonly Task[] _running;

    /// <summary>For each client, the nodes with which it has last completed a round.</summary>
    private readonly Node[]?[] _served = new Node[Count][];

    /// <summary>Empty when the clients are to stop.</summary>
    private volatile Node[] _serving;

    public Clients(Fleet fleet, PlainModel model, Node[] nodes, int seed, Func<string, bool> isExpected)
    {
        _fleet = fleet;
        _model = model;
        _serving = nodes;
        _isExpected = isExpected;
        _running = [.. Enumerable.Range(0, Count).Select(client => Task.Run(() => RunAsync(client, new Random(seed + client))))];
    }

    /// <summary>Directs the clients to some nodes, and waits until each has sent every kind of command to each of those.</summary>
    public async Task ServeAsync(Node[] nodes)
    {
        _serving = nodes;
        await Wait.UntilAsync(() => _served.All(each => each == nodes) || _running.Any(each => each.IsFaulted), "a round was complete");
        await Task.WhenAll(_running.Where(each => each.IsFaulted));
    }

    public async ValueTask DisposeAsync()
    {
        _serving = [];
        await Task.WhenAll(_running);
    }

    private async Task RunAsync(int client, Random random)
    {
        var keys = Enumerable.Range(client * KeysPerClient, KeysPerClient).ToArray();
        while (_serving is [_, ..] nodes)
        {
            var round = nodes.SelectMany(_ => Enum.GetValues<OperationKind>(), (node, kind) => (node, kind)).ToArray();
            random.Shuffle(round);
            foreach (var (node, kind) in round.TakeWhile(_ => _serving == nodes))
            {
                if (node.Release.CommandFor(kind) is not { } name)
                    continue;
                random.Shuffle(keys);
                await SendAsync(node, name, new(kind, keys[0], keys[1], random.Next(10, 100)));
                if (_served[client] == nodes)
                    await Task.Delay(s_thinkTime); // leaves processor time for the node that starts or stops
            }
            Volatile.Write(ref _served[client], nodes);
        }
    }

    private async Task SendAsync(Node node, string name, Operation operation)
    {
        var command = operation.ToCommand(node.Application.GetType().Assembly.GetType($"Shop.{name}")!);
        if (await OutcomeAsync(node.Book, command, new(operation.Id)) is not { } outcome)
            return;
        var reply = Assert.IsType<Reply>(Assert.IsType<Outcome.Accepted>(outcome).Result);
        var expected = _model.Apply(operation, node.Release, _fleet.ReleaseOf(reply));
        if (reply.Found != expected)
            throw new WrongResultException($"{command} of release {node.Release.Number} got {reply}, but the model has {expected}.");
    }

    /// <summary>Retries until the outcome is known. After an expected error it looks the command up: an attempt may count.</summary>
    /// <returns>Null if the command has not taken effect.</returns>
    private async Task<Outcome?> OutcomeAsync(IDaybook book, object command, CommandId id)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        var hasFailed = false;
        while (true)
        {
            try
            {
                var outcome = hasFailed ? await book.OutcomeOfAsync(id, aggregate: null) : await book.SendAsync(command, id);
                if (outcome is not Outcome.InDoubt)
                    return outcome;
                Assert.False(limit.IsCancellationRequested, $"{command} stays in doubt: {outcome}");
                hasFailed |= _isExpected($"{outcome}");
            }
            catch (DaybookException e) when (!hasFailed && _isExpected(e.Message))
            {
                hasFailed = true;
            }
            catch (DaybookException e) when (e.IsTransient && !limit.IsCancellationRequested)
            {
                await Task.Delay(s_thinkTime);
            }
        }
    }
}
