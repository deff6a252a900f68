using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Silo;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class SiloNetworkTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Message_to_a_silo_that_does_not_have_the_partition_is_passed_on()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var (one, other) = (cluster.Silos[0], cluster.Silos[1]);
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(one) == 4 && MemoryCluster.OwnedBy(other) == 4, "each silo has its share");
        var coordinator = MemoryCluster.PartitionOf(MemoryCluster.PursesOf(one).First());
        var participant = MemoryCluster.PartitionOf(MemoryCluster.PursesOf(other).First());
        var query = new QueryMessage(new TransactionId(coordinator, new Epoch(1), 1000), participant);

        var wrong = one.Services.GetRequiredService<RemoteSilos>().Of(other.Services.GetRequiredService<BookSilos>().Self);
        await wrong.ReceiveAsync([new PartitionMessage(coordinator.Value, Written(query, one.Services))]);

        await Wait.UntilAsync(cluster.Messages.WereSent<DecisionMessage>, "the coordinator has answered");
    }

    private static byte[] Written(TransactionMessage message, IServiceProvider silo)
    {
        using var encoder = new RecordEncoder();
        var models = new CurrentModel(new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).BuildModel(), new InjectedObjects(silo));
        new MessageCodec(models, () => silo.GetRequiredService<SiloPartitions>().Node.Book).Write(encoder, message);
        return encoder.WrittenSpan.ToArray();
    }
}
