using System.Reflection;
using Daybook.Orleans.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class FailedStartTests
{
    [Fact]
    public async Task Grain_directory_ends_with_a_silo_whose_start_has_failed()
    {
        await using var cluster = new MemoryCluster();
        IGrainDirectory? directory = null;

        await Assert.ThrowsAsync<NotSupportedException>(() => cluster.AddAsync(book => book.Setup.AddServices((services, _) =>
            services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider =>
                new Refusal(() => directory = provider.GetRequiredKeyedService<IGrainDirectory>(PartitionGrain.Directory))))));

        // Orleans has no public way to tell whether the loop runs.
        var loop = directory!.GetType().GetField("_runTask", BindingFlags.Instance | BindingFlags.NonPublic)!;
        await Wait.UntilAsync(() => loop.GetValue(directory) is Task { IsCompleted: true }, "the directory's loop ended", Wait.Limit);
    }

    private sealed class Refusal(Action first) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle) =>
            lifecycle.Subscribe(nameof(Refusal), ServiceLifecycleStage.RuntimeGrainServices + 1, _ =>
            {
                first();
                throw new NotSupportedException();
            });
    }
}
