using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Partitions;

public sealed class KeptStreamsTests
{
    /// <summary>A truncation reads the snapshots that it is told of.</summary>
    [Fact]
    public void L21_snapshots_are_named_only_when_they_are_durable()
    {
        var ownership = new Ownership(default, new PartitionMap(1), new Epoch(1), new LedgerId(1), default, _ => false);
        var context = new PartitionContext(
            ownership, new PartitionState(1000), Model(), new PartitionLimits { SnapshotEvery = 1 }, new HandlerWatch());
        var (machine, output, asked) = (new PartitionMachine(context), new PartitionOutput(), new ListRequest("", default));
        var opened = new CommandRequest<Open>(context.Model.Command<Open>(), new Open("a", 1), new CommandId(Guid.NewGuid()),
            CommandOptions.None);
        foreach (var input in new PartitionInput[] { opened, asked })
            machine.Step(input, output);
        machine.EndTurn(output);
        Assert.DoesNotContain(output.Replies, reply => reply.Request == asked);

        machine.Step(new EntryDurable(), output);

        Assert.Null(Assert.Single(output.Replies, reply => reply.Request == asked).Error);
        var kept = asked.Response;
        Assert.False(Assert.Single(kept).Head.Snapshot.IsNone);
    }

    private static BookModel Model()
    {
        var builder = ModelFactory.NewBuilder();
        builder.AddHandler(typeof(WalletHandlers).GetMethod(nameof(WalletHandlers.Handle), [typeof(Open), typeof(Wallet)])!);
        return builder.Build();
    }
}
