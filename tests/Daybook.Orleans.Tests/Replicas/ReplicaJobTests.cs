using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Orleans.Security;
using Daybook.Orleans.Silo;
using Daybook.Plugins;
using Daybook.Plugins.Tests;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Replicas;

public sealed class ReplicaJobTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Theory, InlineData(false, "replica-relay"), InlineData(true, "placement")]
    public async Task Jobs_of_a_replica_show_in_its_book_and_survive_a_logger_that_throws(bool spreads, string special)
    {
        using var folder = new PluginFolder();
        await using var replicas = new MemoryReplicas { Register = book => book.AddPlugins(folder.Root) };
        var log = new ThrowingLog();
        var first = await replicas.AddAsync(spreads, services => services.AddSingleton<ILoggerProvider>(log));
        await MemoryReplicas.OwnsAllAsync(first);
        var second = await replicas.AddAsync(spreads, services => services.AddSingleton<ILoggerProvider>(log));

        Assert.IsType<Outcome.Accepted>(await BookOf(second).SendAsync(new Fill("a", 10), CommandId.From("fill", "1")));
        foreach (var name in new[] { "replica-lease", "replica-secret", "replica-watch", "replica-ping", "plugins", special })
            await Wait.UntilAsync(() => JobOf(first, name)?.State == JobState.Idle, $"{name} was idle");

        await replicas.RemoveAsync(second);
        await Wait.UntilAsync(() => JobOf(first, "replica-ping") is null, "the other replica was forgotten");
        Assert.True(log.WasCalled);
    }

    [Theory, Soak]
    [InlineData(JobFault.Throw, false), InlineData(JobFault.Hang, false), InlineData(JobFault.LoseReply, false)]
    [InlineData(JobFault.Throw, true), InlineData(JobFault.LosePartition, true), InlineData(JobFault.LoseReply, true)]
    public async Task Broken_job_is_named_by_the_health_check_and_finishes_when_the_fault_ends(JobFault fault, bool spreads)
    {
        using var folder = new PluginFolder();
        JobFaults? faults = null;
        await using var replicas = new MemoryReplicas
        {
            Register = book =>
            {
                faults?.AddTo(book);
                return book.AddPlugins(folder.Root);
            },
        };
        var first = await replicas.AddAsync(spreads);
        await MemoryReplicas.OwnsAllAsync(first);

        faults = new JobFaults(fault);
        replicas.Built = host => faults.Services = host.Services;
        var second = await faults.DuringAsync(replicas.AddAsync(spreads));
        await faults.FinishAsync();
        await faults.DuringAsync(replicas.RemoveAsync(first));
        await faults.DuringAsync(MemoryReplicas.OwnsAllAsync(second));
        await faults.FinishAsync();

        Assert.Contains(spreads ? "placement" : "replica-watch", faults.Named);
        Assert.IsType<Outcome.Accepted>(await BookOf(second).SendAsync(new Fill("a", 10), CommandId.From("fill", "1")));
    }

    [Fact]
    public async Task Damaged_secret_shows_until_it_is_deleted()
    {
        await using var replicas = new MemoryReplicas();
        var owner = await replicas.AddOwnerAsync();
        var secret = await replicas.Coordinator.ReadAsync(BookKeys.ReplicaSecret);

        secret = await replicas.Coordinator.UpdateAsync(BookKeys.ReplicaSecret, "{"u8.ToArray(), secret!.Version);
        await ReachesAsync(JobState.Failing);
        Assert.Contains("damaged", JobOf(owner, "replica-secret")!.Reason, StringComparison.Ordinal);

        await replicas.Coordinator.DeleteAsync(BookKeys.ReplicaSecret, secret.Version);
        await ReachesAsync(JobState.Idle);

        Task ReachesAsync(JobState state) => Wait.UntilAsync(
            async () => (await owner.Services.GetRequiredService<ReplicaTrust>().CurrentAsync()).Certificate is not null
                && JobOf(owner, "replica-secret")?.State == state,
            $"the job was {state}");
    }

    private static JobStatus? JobOf(IHost host, string name) =>
        host.Services.GetRequiredService<IBookHost>().Local!.Jobs.Status().SingleOrDefault(job => job.Name == name);
}
