using Daybook.Scheduling;

namespace Daybook.Testing.Clusters;

/// <summary>
/// Carries questions and messages between the processes of a simulation: loses some, doubles some, delays some. Most go to the process that
/// owns the partition, some to one that had it or never did, as with a directory of grains that is late.
/// </summary>
/// <param name="process">The process that sends.</param>
/// <param name="world">Knows the others.</param>
internal sealed class SimulatedNetwork(SimulatedProcess process, SimulatedWorld world) : IPartitionNetwork
{
    private const int OneInSoManyGoesAstray = 20;

    /// <summary>A question without an answer counts as lost from then on; some are only late.</summary>
    private static readonly TimeSpan s_lost = TimeSpan.FromSeconds(1);

    public async ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout)
    {
        var answer = new Promise<byte[]>(process);
        Carry(NodeOf(partition), node => _ = AnswerAsync(node, request, answer));
        try
        {
            return await answer.Task.WaitAsync(timeout < s_lost ? timeout : s_lost, process.Time).ConfigureAwait(false);
        }
        catch (TimeoutException e)
        {
            throw new InDoubtException(ErrorCode.Unavailable, $"The owner of partition {partition} did not respond.", e);
        }
    }

    public void Send(PartitionId to, byte[] message) => Carry(NodeOf(to), node => node.Node?.Receive(message));

    private async Task AnswerAsync(SimulatedNode node, byte[] question, Promise<byte[]> answer)
    {
        if (node.Node is not { } book)
            return;
        var bytes = await book.AnswerAsync(question).ConfigureAwait(false);
        if (!world.Faults.Happens(world.Faults.Lost))
            process.Queue(() => answer.TrySetResult(bytes));
    }

    private SimulatedNode NodeOf(PartitionId partition) =>
        world.Random.Next(OneInSoManyGoesAstray) > 0
            && world.Nodes.FirstOrDefault(node => node.Node?.Owns(partition) == true) is { } owner
            ? owner
            : world.Nodes[world.Random.Next(world.Nodes.Count)];

    private void Carry(SimulatedNode to, Action<SimulatedNode> arrive)
    {
        if (world.Faults.Happens(world.Faults.Lost))
            return;
        for (var copies = world.Faults.Happens(world.Faults.Doubled) ? 2 : 1; copies > 0; copies--)
        {
            if (world.Faults.Happens(world.Faults.Delayed))
                _ = ArriveLateAsync(to, arrive);
            else
                to.Run(arrive);
        }
    }

    private async Task ArriveLateAsync(SimulatedNode to, Action<SimulatedNode> arrive)
    {
        await Task.Delay(world.Faults.Delay(), world.Scheduler.Time).ConfigureAwait(false);
        to.Run(arrive);
    }
}
