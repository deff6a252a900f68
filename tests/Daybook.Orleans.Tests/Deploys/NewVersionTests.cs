using Daybook.Embedded;
using Daybook.Postgres.Queries;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Deploys;

/// <summary>What a process serves and reports while its version of a projection is not the one that the owner runs.</summary>
[Integration]
public sealed class NewVersionTests(DeployServer server, ITestOutputHelper output) : ClusterTest(output), IClassFixture<DeployServer>
{
    private static readonly Action<DaybookBuilder> s_none = _ => { };
    private static readonly Action<DaybookBuilder> s_old = book => book.AddProjection<Lines1, Line>();
    private static readonly Action<DaybookBuilder> s_new = book => book.AddProjection<Lines2, Line>();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Replica_is_not_ready_and_refuses_reads_until_it_has_built_a_projection_that_the_owner_lacks()
    {
        await using var deployment = Deployment.On(await server.DatabaseAsync(), Topology.Replicas);
        var old = await deployment.StartReadyAsync(s_none);
        await old.SignAsync(0, 10, shownBy: null);
        var brake = Brake.Holding();
        var next = await deployment.StartAsync(s_new, brake, Impatient);

        await Wait.UntilAsync(async () => Mentions((await next.CheckAsync("ready")).Description, "The brake is on"), "it said why");
        Assert.Equal(HealthStatus.Unhealthy, (await next.CheckAsync("ready")).Status);
        Assert.Equal(HealthStatus.Degraded, (await next.CheckAsync("progress")).Status);
        Assert.Contains("is being built", await next.RefusesAsync(), StringComparison.Ordinal);
        await Assert.ThrowsAsync<DaybookException>(async () => await next.Lines.InPostgres().CountAsync());
        await Assert.ThrowsAsync<DaybookException>(async () => await next.Projections.EnsureCaughtUpAsync("lines"));

        brake.Release();
        await next.BecomesAsync("ready", HealthStatus.Healthy);
        Assert.Equal(20, await next.Lines.Query().CountAsync());
        await next.SignAsync(10, 1);
        Assert.Equal(22, await next.Lines.Query().CountAsync());
        Assert.All(old.Get<IBookStatus>().Partitions, partition => Assert.True(partition.IsOwned));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Changed_code_without_a_raised_version_rolls_forward_and_back_and_mixes_no_documents()
    {
        await using var deployment = Deployment.On(await server.DatabaseAsync(), Topology.Replicas);
        var old = await deployment.StartReadyAsync(s_old);
        await old.SignAsync(0, 10);

        var next = await deployment.StartReadyAsync(book => book.AddProjection<ChangedLines, Line>());
        await next.SignAsync(10, 1);
        Assert.Equal(22, await next.Lines.Query().Where(line => line.Version == 3).CountAsync());
        Assert.Equal(22, await old.Lines.Query().Where(line => line.Version == 1).CountAsync());
        await deployment.StopAsync(old);
        await Wait.UntilAsync(async () => await deployment.ShownVersionAsync() == 3, "the view showed the changed code");
        await next.SignAsync(11, 1);

        var back = await deployment.StartReadyAsync(s_old);
        Assert.Equal(24, await back.CountAsync());
        Assert.Equal(24, await back.Lines.Query().Where(line => line.Version == 1).CountAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Parked_version_stalls_the_deploy_only_if_the_application_has_asked_for_that()
    {
        await using var deployment = Deployment.On(await server.DatabaseAsync(), Topology.Replicas);
        await (await deployment.StartReadyAsync(s_old)).SignAsync(0, 10);
        var brake = Brake.Parking();
        var strict = await deployment.StartAsync(s_new, brake, o => o with { MaxReadinessDelay = Timeout.InfiniteTimeSpan });
        await strict.BecomesAsync("progress", HealthStatus.Unhealthy);

        var usual = await deployment.StartReadyAsync(s_new, brake);

        Assert.Contains("This release has a bug", await usual.RefusesAsync(), StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Unhealthy, (await strict.CheckAsync("ready")).Status);
        await Wait.UntilAsync(() => strict.Projections.Status.Count(s => s.State == ProjectionState.Parked) == 4, "all had parked");
        brake.Release();
        foreach (var status in strict.Projections.Status)
            strict.Projections.Retry("lines", status.Partition);
        await strict.BecomesAsync("ready", HealthStatus.Healthy);
        Assert.Equal(20, await usual.CountAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Version_that_allows_it_serves_the_previous_one_until_it_replaces_it()
    {
        await using var deployment = Deployment.On(await server.DatabaseAsync(), Topology.Standbys);
        var old = await deployment.StartReadyAsync(s_old);
        await old.SignAsync(0, 10);
        var brake = Brake.Holding();
        var next = await deployment.StartAsync(book => book.AddProjection<PatientLines2, Line>(), brake);
        await old.SignAsync(10, 1);

        await Wait.UntilAsync(
            async () => await next.Lines.AllowStale().Query().Where(line => line.Version == 1).CountAsync() == 22, "the standby had all");
        await deployment.StopAsync(old);
        await next.BecomesAsync("ready", HealthStatus.Healthy);
        Assert.Equal(22, await next.Lines.Query().Where(line => line.Version == 1).CountAsync());

        brake.Release();
        await next.SignAsync(11, 1);
        Assert.Equal(24, await next.Lines.Query().Where(line => line.Version == 2).CountAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Projection_that_comes_back_in_a_rollback_is_not_served_as_it_was_left()
    {
        await using var deployment = Deployment.On(await server.DatabaseAsync(), Topology.Standbys);
        var old = await deployment.StartReadyAsync(s_old);
        await old.SignAsync(0, 10);
        await deployment.StopAsync(old);
        await (await deployment.StartReadyAsync(s_none)).SignAsync(10, 10, shownBy: null);
        var brake = Brake.Holding();
        var back = await deployment.StartAsync(s_old, brake, Impatient);
        await back.BecomesAsync("progress", HealthStatus.Degraded);

        Assert.Contains("is catching up", await back.RefusesAsync(), StringComparison.Ordinal);
        Assert.Equal(20, await back.Lines.Query().AllowStale().CountAsync());
        brake.Release();
        await Wait.UntilAsync(async () => await back.CountAsync(allowsStale: true) == 40, "it had caught up");
    }

    [Fact]
    public async Task In_a_folder_each_version_is_refused_while_it_is_not_complete()
    {
        using var folder = new TemporaryFolder();
        await using var deployment = new Deployment(book => book.UseEmbedded(folder.Path));
        var old = await deployment.StartReadyAsync(s_old);
        await old.SignAsync(0, 10);
        var brake = Brake.Holding();
        var next = await deployment.StartAsync(s_new, brake, Impatient);

        await next.RefusesAsync();
        await deployment.StopAsync(old);
        await next.BecomesAsync("ready", HealthStatus.Healthy);
        await next.RefusesAsync();
        brake.Release();
        Assert.Equal(20, await next.CountAsync());

        await next.SignAsync(10, 1);
        var back = await deployment.StartAsync(s_old, options: Impatient);
        await back.RefusesAsync();
        await deployment.StopAsync(next);
        Assert.Equal(22, await back.CountAsync());
    }

    [Fact]
    public async Task Read_model_that_was_complete_serves_stale_reads_after_a_restart_while_it_is_parked()
    {
        using var folder = new TemporaryFolder();
        await using var deployment = new Deployment(book => book.UseEmbedded(folder.Path));
        var first = await deployment.StartReadyAsync(s_old);
        await first.SignAsync(0, 10);
        await Wait.UntilAsync(() => first.Projections.Status.All(s => s.State == ProjectionState.Running), "it had caught up");
        await deployment.StopAsync(first);
        var second = await deployment.StartReadyAsync(s_old, Brake.Parking());
        await second.SignAsync(10, 1, shownBy: null);
        await deployment.StopAsync(second);

        var third = await deployment.StartReadyAsync(s_old, Brake.Parking());

        Assert.Equal(20, await third.Lines.AllowStale().Query().CountAsync());
        var unknown = await Assert.ThrowsAsync<DaybookException>(async () => await third.Projections.EnsureCaughtUpAsync("other"));
        Assert.Equal(ErrorCode.UnknownType, unknown.Code);
    }

    private static ProjectionOptions Impatient(ProjectionOptions options) => options with { ReadModelWait = TimeSpan.Zero };

    private static bool Mentions(string? text, string words) => text?.Contains(words, StringComparison.Ordinal) == true;
}
