using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests;

/// <summary>Each object of the application is disposed once, by whoever created it, and before the services that it was given.</summary>
public sealed class DisposalTests
{
    private static readonly Type[] s_classes = [typeof(Audit), typeof(Weigh), typeof(Report), typeof(Rows)];

    public static IEnumerable<object[]> Lives =>
        from lifetime in new[] { ServiceLifetime.Singleton, ServiceLifetime.Scoped }
        from isRegistered in (bool[])[false, true]
        from end in (string[])["stop", "dispose", "failed start"]
        select new object[] { lifetime, isRegistered, end };

    [Theory, MemberData(nameof(Lives))]
    public async Task Every_object_is_disposed_once(ServiceLifetime lifetime, bool isRegistered, string end)
    {
        var (builder, made) = Builder(lifetime);
        foreach (var type in isRegistered ? s_classes : [])
            builder.Services.Add(new ServiceDescriptor(type, type, type == typeof(Rows) ? ServiceLifetime.Singleton : lifetime));
        builder.Services.AddHostedService(services => new Phases(async phase =>
        {
            if (phase != nameof(Phases.StartAsync))
                return;
            await FillAsync(services);
            if (end == "failed start")
                throw new IOException("The port is in use.");
        }));

        using (var host = builder.Build())
        {
            host.Services.GetRequiredService<IDaybook>(); // before the services of its classes, so the container would dispose of it later
            Assert.Equal(end == "failed start", await Record.ExceptionAsync(() => host.StartAsync()) is IOException);
            if (end == "stop")
                await host.StopAsync();
            if (end == "stop" && lifetime == ServiceLifetime.Singleton)
                Assert.All(made, each => Assert.Equal(isRegistered ? 0 : 1, each.Disposals));
        }

        Assert.Equal(s_classes.ToHashSet(), made.Select(each => each.GetType()).ToHashSet());
        Assert.All(made, each => Assert.Equal((1, true), (each.Disposals, each.HadService)));
    }

    [Fact]
    public async Task Failure_to_dispose_is_logged_and_changes_no_outcome()
    {
        var (builder, made) = Builder(ServiceLifetime.Scoped);
        var log = new LogLines();
        builder.Logging.AddProvider(log);
        made.Throws = true;
        using var host = builder.Build();

        await host.StartAsync();
        await FillAsync(host.Services);
        await host.StopAsync();

        Assert.All(made, each => Assert.Equal(1, each.Disposals));
        Assert.All(s_classes, type =>
            Assert.Contains(log.Lines, line => line.Contains($"Disposing of {type.Name} failed", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Objects_are_disposed_when_a_later_one_cannot_be_created()
    {
        var made = new Made();
        await using var services = new ServiceCollection().AddSingleton(made).AddSingleton<Service>().BuildServiceProvider();
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(JarHandlers)).AddBehavior<Audit>().AddBehavior<Unmakeable>();

        await Assert.ThrowsAsync<DaybookException>(() => builder.OpenAsync(services).AsTask());

        Assert.Equal(1, Assert.Single(made).Disposals);
    }

    private static (HostApplicationBuilder, Made) Builder(ServiceLifetime lifetime)
    {
        var (builder, made) = (Host.CreateEmptyApplicationBuilder(new()), new Made());
        builder.Services.AddSingleton(made).AddSingleton<Service>();
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(FillHandlers)).Configure(options => options.Partitions = 1)
            .AddBehavior<Audit>(lifetime).AddPreparation<Weigh>(lifetime).AddReaction<Report>(lifetime).AddProjection<Rows, JarRow>());
        return (builder, made);
    }

    private static async Task FillAsync(IServiceProvider services)
    {
        var outcome = await services.GetRequiredService<IDaybook>().SendAsync(new Fill("a"), new CommandId(Guid.NewGuid()));
        var position = Assert.IsType<Outcome.Accepted>(outcome).Position;
        await services.GetRequiredService<IProjections>().WaitForAsync("reaction:report", position);
    }

    private sealed record Fill(string Jar);

    private sealed record Weight(int Grams);

    private static class FillHandlers
    {
        public static Decision Handle(Fill command, Jar? jar, [Prepared] Weight weight) => Decision.Emit(new PutIn(weight.Grams));
    }

    private sealed class Made : ConcurrentBag<Tracked>
    {
        public bool Throws { get; set; }
    }

    private sealed class Service(Made made) : IDisposable
    {
        public Made Made => made;

        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }

    private abstract class Tracked
    {
        private readonly Service _service;

        protected Tracked(Service service) => (_service = service).Made.Add(this);

        public int Disposals { get; private set; }

        public bool HadService { get; private set; }

        protected void End()
        {
            (Disposals, HadService) = (Disposals + 1, !_service.IsDisposed);
            if (_service.Made.Throws)
                throw new InvalidOperationException();
        }
    }

    [Authorizes(false)]
    private sealed class Audit(Service service) : Tracked(service), ICommandBehavior, IDisposable
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) => next(options);

        public void Dispose() => End();
    }

    [Authorizes(false)]
    private sealed class Unmakeable(Uri missing) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            next(options.With("uri", missing.Host));
    }

    private sealed class Weigh(Service service) : Tracked(service), IPrepare<Fill, Weight>, IDisposable, IAsyncDisposable
    {
        public ValueTask<Weight> PrepareAsync(Fill command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            new(new Weight(3));

        public void Dispose() => End();

        public ValueTask DisposeAsync()
        {
            End();
            return default;
        }
    }

    [Reaction("report")]
    private sealed class Report(Service service) : Tracked(service), IReaction, IAsyncDisposable
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is PutIn;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;

        public async ValueTask DisposeAsync()
        {
            await Task.Yield();
            End();
        }
    }

    [Projection("rows", Version = 1)]
    private sealed class Rows(Service service) : Tracked(service), IDocumentProjection<JarRow>, IDisposable
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public JarRow? Apply(string key, JarRow? document, ProjectedEvent projected) => document;

        public void Dispose() => End();
    }
}
