using Daybook.Embedded;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Hosting.Tests;

/// <summary>The book in the life cycle of the generic host.</summary>
[Slow]
public sealed class HostLifeTests
{
    [Theory, InlineData(false, true), InlineData(false, false), InlineData(true, true)]
    public async Task Service_registered_before_the_book_uses_it_in_every_phase(bool isConcurrent, bool standsBy)
    {
        var builder = Builder();
        var phases = new List<string>();
        builder.Services.Configure<HostOptions>(options =>
            options.ServicesStartConcurrently = options.ServicesStopConcurrently = isConcurrent);
        builder.Services.AddHostedService(services => new Phases(async phase =>
        {
            if (phase == nameof(Phases.StoppedAsync))
                return;
            await services.GetRequiredService<IReadModel<JarRow>>().GetAsync("jar/a");
            await services.GetRequiredService<IBookStatus>().ReadyAsync();
            await PutAsync(services);
            phases.Add(phase);
        }));
        builder.AddDaybook(book => Jars(book.UseMemory()).Configure(options => options.StandBy = standsBy));
        using var host = builder.Build();

        await host.StartAsync().WaitAsync(Wait.Limit);
        await host.StopAsync().WaitAsync(Wait.Limit);

        Assert.Equal(["StartingAsync", "StartAsync", "StartedAsync", "StoppingAsync", "StopAsync"], phases);
        Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(() => PutAsync(host.Services))).Code);
    }

    [Fact]
    public async Task Earlier_service_that_does_not_use_the_book_runs_before_it_opens()
    {
        using var folder = new TemporaryFolder();
        var (builder, path, existed) = (Builder(), Path.Combine(folder.Path, "book"), true);
        builder.Services.AddHostedService(_ => new Phases(phase =>
        {
            existed = phase == nameof(Phases.StartAsync) ? Directory.Exists(path) : existed;
            return Task.CompletedTask;
        }));
        builder.AddDaybook(book => Jars(book.UseEmbedded(path)));
        using var host = builder.Build();
        await Assert.ThrowsAsync<DaybookException>(() => PutAsync(host.Services));

        await host.StartAsync();
        await PutAsync(host.Services);

        Assert.Equal((false, true), (existed, Directory.Exists(path)));
    }

    [Fact]
    public async Task Every_stop_and_disposal_waits_until_the_book_is_closed()
    {
        var (builder, gate) = (Builder(), new TaskCompletionSource());
        builder.Services.AddSingleton(gate);
        builder.AddDaybook(book => Jars(book.UseMemory()).AddBehavior<SlowToEnd>());
        var host = builder.Build();
        await host.StartAsync();
        var opened = host.Services.GetRequiredService<IBookHost>().Local!;

        Task[] ends =
            [host.StopAsync(), host.StopAsync(), opened.DisposeAsync().AsTask(), ((IAsyncDisposable)host).DisposeAsync().AsTask()];

        Assert.DoesNotContain(ends, end => end.IsCompleted);
        gate.SetResult();
        await Task.WhenAll(ends).WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task Book_is_closed_even_if_an_earlier_service_uses_up_the_shutdown_timeout()
    {
        using var folder = new TemporaryFolder();
        using var timeout = new CancellationTokenSource();
        var builder = Builder();
        builder.Services.AddHostedService(_ =>
            new Phases(phase => phase == nameof(Phases.StopAsync) ? timeout.CancelAsync() : Task.CompletedTask));
        builder.AddDaybook(book => Jars(book.UseEmbedded(folder.Path)));
        using var host = builder.Build();
        await host.StartAsync();
        await PutAsync(host.Services);

        await host.StopAsync(timeout.Token);

        await using var next = await Jars(new DaybookBuilder().UseEmbedded(folder.Path)).OpenAsync();
        Assert.Equal(1, (await next.ReadAsync<Jar>("a")).State!.Amount);
    }

    [Fact]
    public async Task Stop_without_a_start_opens_nothing()
    {
        var builder = Builder();
        builder.AddDaybook(book => Jars(book.UseMemory()).UseLedgers(_ => throw new InvalidOperationException()));
        using var host = builder.Build();

        foreach (var service in host.Services.GetServices<IHostedService>())
            await service.StopAsync(default);

        Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(() => PutAsync(host.Services))).Code);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Plain_container_frees_the_folder_by_a_stop_or_a_synchronous_disposal(bool stops)
    {
        using var folder = new TemporaryFolder();
        var builder = Builder();
        builder.AddDaybook(book => Jars(book.UseEmbedded(folder.Path)));
        using var services = builder.Services.BuildServiceProvider();
        var hosted = services.GetServices<IHostedService>().OfType<HostedBook>().Single();
        await hosted.StartAsync(default);
        await PutAsync(services);

        await (stops ? hosted.StopAsync(default) : Task.Run(services.Dispose));

        await using var next = await Jars(new DaybookBuilder().UseEmbedded(folder.Path)).OpenAsync();
        Assert.Equal(1, (await next.ReadAsync<Jar>("a")).State!.Amount);
    }

    [Fact]
    public async Task Disconnected_book_touches_no_store_and_runs_no_timers()
    {
        using var folder = new TemporaryFolder();
        var builder = Jars(new DaybookBuilder().UseEmbedded(folder.Path)).AddTimers().AddEventsTable();
        builder.Setup.Disconnect();

        await using var book = await builder.OpenAsync();

        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Put("a", 1), new CommandId(Guid.NewGuid())));
        Assert.Equal("jars", Assert.Single(book.Projections.Registered).Name);
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
    }

    private static HostApplicationBuilder Builder() => Host.CreateEmptyApplicationBuilder(new());

    private static DaybookBuilder Jars(DaybookBuilder book) =>
        book.AddHandlers(typeof(JarHandlers)).AddProjection<Jars, JarRow>().Configure(options => options.Partitions = 1);

    private static async Task PutAsync(IServiceProvider services) => Assert.IsType<Outcome.Accepted>(
        await services.GetRequiredService<IDaybook>().SendAsync(new Put("a", 1), new CommandId(Guid.NewGuid())));

    [Authorizes(false)]
    private sealed class SlowToEnd(TaskCompletionSource gate) : ICommandBehavior, IAsyncDisposable
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) => next(options);

        public ValueTask DisposeAsync() => new(gate.Task);
    }
}

/// <summary>Runs code in each phase of a host.</summary>
internal sealed class Phases(Func<string, Task> run) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => run(nameof(StartingAsync));

    public Task StartAsync(CancellationToken cancellationToken) => run(nameof(StartAsync));

    public Task StartedAsync(CancellationToken cancellationToken) => run(nameof(StartedAsync));

    public Task StoppingAsync(CancellationToken cancellationToken) => run(nameof(StoppingAsync));

    public Task StopAsync(CancellationToken cancellationToken) => run(nameof(StopAsync));

    public Task StoppedAsync(CancellationToken cancellationToken) => run(nameof(StoppedAsync));
}
