using System.Reflection;
using Daybook.Orleans.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class FailedStartTests
{
    [Fact]
    public async Task Grain_directories_end_with_a_silo_whose_start_has_failed()
    {
        await using var cluster = new MemoryCluster();
        object? distributed = null, local = null;

        await Assert.ThrowsAsync<NotSupportedException>(() => cluster.AddAsync(book => book.Setup.AddServices((services, _) =>
            services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider => new Refusal(() =>
            {
                distributed = provider.GetRequiredKeyedService<IGrainDirectory>(PartitionGrain.Directory);
                local = provider.GetServices<ILifecycleParticipant<ISiloLifecycle>>()
                    .Single(each => each?.GetType().Name == "LocalGrainDirectory");
            })))));

        await EndsAsync(distributed!, "_runTask");
        await EndsAsync(local!, "membershipUpdatesTask");
    }

    /// <summary>Orleans has no public way to tell whether a directory's loop runs.</summary>
    private static Task EndsAsync(object directory, string field)
    {
        var loop = directory.GetType().GetField(field, BindingFlags.Instance | BindingFlags.NonPublic)!;
        return Wait.UntilAsync(() => loop.GetValue(directory) is Task { IsCompleted: true }, $"{field} had ended", Wait.Limit);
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
