using Daybook.Scheduling;

namespace Daybook.Benchmarks.Simulation;

/// <summary>The connections of one process to the others. They lose nothing and keep the order, unless the receiver is killed.</summary>
/// <param name="process">The process that sends.</param>
/// <param name="nodeOf">Finds the node that a partition is placed on.</param>
/// <param name="traffic">Counts the packets; null for those of the client.</param>
internal sealed class TimedNetwork(TimedProcess process, Func<PartitionId, TimedNode> nodeOf, Traffic? traffic) : IPartitionNetwork
{
    public static readonly TimeSpan Hop = TimeSpan.FromMilliseconds(0.25);

    private readonly Dictionary<TimedNode, Connection> _connections = [];

    public async ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout)
    {
        var (node, response) = (nodeOf(partition), new Promise<byte[]>(process));
        var connection = ConnectionTo(node);
        connection.Unanswered.Add(response);
        connection.Out.Send(() => _ = AnswerAsync());
        process.Core?.Spend(TimedCore.Request);
        using var timer = process.Time.CreateTimer(
            _ => response.TrySetException(new InDoubtException(ErrorCode.Unavailable, "The node did not respond in time.")), null, timeout,
            Timeout.InfiniteTimeSpan);
        return await response.Task;

        async Task AnswerAsync()
        {
            node.Process.Core?.Spend(TimedCore.Request);
            var bytes = await node.Book.Node.AnswerAsync(request);
            connection.Back.Send(() =>
            {
                connection.Unanswered.Remove(response);
                response.TrySetResult(bytes);
            });
        }
    }

    public void Send(PartitionId to, byte[] message)
    {
        var node = nodeOf(to);
        ConnectionTo(node).Out.Send(() =>
        {
            node.Process.Core?.Spend(TimedCore.Message);
            node.Book.Node.Receive(message);
        });
    }

    /// <summary>Fails the requests that a dead node has not answered, so that they are retried.</summary>
    public void Disconnect(TimedNode node)
    {
        if (!_connections.Remove(node, out var connection))
            return;
        foreach (var response in connection.Unanswered)
            response.TrySetException(new InDoubtException(ErrorCode.Unavailable, "The node is dead."));
    }

    private Connection ConnectionTo(TimedNode node) => _connections.TryGetValue(node, out var known) ? known
        : _connections[node] = new Connection(new Link(process, node.Process, traffic), new Link(node.Process, process, traffic), []);

    private sealed record Connection(Link Out, Link Back, HashSet<Promise<byte[]>> Unanswered);

    /// <summary>One direction of a connection. As on silos, what is waiting when a thread gets to it leaves in one packet.</summary>
    private sealed class Link(TimedProcess from, TimedProcess to, Traffic? traffic) : IThreadPoolWorkItem
    {
        private readonly DelayLine _line = new(to, Hop);
        private Action? _deliver;

        public void Send(Action deliver)
        {
            if (_deliver is null)
                from.Queue(this);
            _deliver += deliver;
        }

        public void Execute()
        {
            traffic?.Packets += 1;
            _line.Add(_deliver!);
            _deliver = null;
        }
    }
}
