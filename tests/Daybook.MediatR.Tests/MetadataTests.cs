using Daybook.Hosting;
using Daybook.Projections;
using Daybook.Reactions;
using MediatR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.MediatR.Tests;

/// <summary>Every mediator reaches the book, and passes on the metadata of the event that it acts for.</summary>
public sealed class MetadataTests
{
    [Fact]
    public async Task Mediator_of_a_singleton_sends_commands()
    {
        using var host = await StartAsync();
        Assert.Equal(2, (await host.Services.GetRequiredService<Worker>().Mediator.Send(new Open("alice", 1))).Count);
        await host.StopAsync();
    }

    [Fact]
    public async Task Commands_of_a_repeated_delivery_have_one_effect_and_the_events_metadata_on_every_path()
    {
        using var host = await StartAsync();
        var (book, worker) = (host.Services.GetRequiredService<IDaybook>(), host.Services.GetRequiredService<Worker>());
        var cause = new CommandId(Guid.NewGuid());

        var opened = await book.SendAsync(new Open("origin", 1), cause, new CommandOptions { Tenant = "north", CorrelationId = "talk" });
        foreach (var reaction in new[] { "reaction:notifications", "reaction:forward" })
            await host.Services.GetRequiredService<IProjections>().WaitForAsync(reaction, ((Outcome.Accepted)opened).Position);
        worker.Later.SetResult();
        await worker.Background!;

        Assert.Equal(2, worker.Deliveries);
        foreach (var path in new[] { "scoped", "singleton", "nested", "identified", "handed", "reaction" })
            Assert.Equal((path, "north", "talk", cause.ToString()), await MetadataAsync(book, path));
        Assert.Equal(("later", null, null, null), await MetadataAsync(book, "later"));
        await host.StopAsync();
    }

    [Fact]
    public async Task Commands_of_a_tenants_event_stay_in_its_scope_and_return_their_events()
    {
        using var host = await StartAsync();
        var (book, worker) = (host.Services.GetRequiredService<IDaybook>(), host.Services.GetRequiredService<Worker>());

        foreach (var tenant in new[] { book.ForTenant("north"), book.ForTenant("south") })
        {
            var opened = (Outcome.Accepted)await tenant.SendAsync(new Open("origin", 1), CommandId.From("open", "origin"));
            foreach (var reaction in new[] { "reaction:notifications", "reaction:forward" })
                await host.Services.GetRequiredService<IProjections>().WaitForAsync(reaction, opened.Position);
            foreach (var path in new[] { "scoped", "singleton", "nested", "identified", "handed", "reaction" })
                Assert.Equal(tenant.Tenant, (await MetadataAsync(tenant, path)).Item2);
        }
        Assert.Equal([1, 1, 1], worker.EventCounts);
        await host.StopAsync();
    }

    [Fact]
    public async Task Mediator_of_a_singleton_sends_in_the_scope_of_its_caller()
    {
        using var host = await StartAsync();
        var (book, worker) = (host.Services.GetRequiredService<IDaybook>(), host.Services.GetRequiredService<Worker>());

        foreach (var tenant in new[] { "north", "south", "north" })
        {
            using (book.EnterTenant(tenant))
                Assert.Equal(1, (await worker.Mediator.Send(new MarkOnce("once"))).Count);
            Assert.Equal(tenant, (await MetadataAsync(book.ForTenant(tenant), "once")).Item2);
        }
        Assert.Null((await book.ReadAsync<Trail>("once")).State);
        await host.StopAsync();
    }

    private static async Task<(string, string?, string?, string?)> MetadataAsync(IDaybook book, string path)
    {
        var metadata = Assert.Single(await book.Streams.ReadAsync(StreamId.For("trail", path)).ToListAsync()).Metadata;
        return (path, metadata.Tenant, metadata.CorrelationId, metadata.CausationId);
    }

    private static async Task<IHost> StartAsync()
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = Environments.Development });
        builder.Services.AddSingleton<Worker>().AddMediatR(c =>
        {
            c.TypeEvaluator = type => type == typeof(OpenHandler) || type == typeof(TrailHandler) || type == typeof(Forwarder);
            c.RegisterServicesFromAssemblyContaining<Open>();
        });
        builder.AddDaybook(book => book.UseMemory().AddMediatR(builder.Services).AddReaction<Forward>());
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }
}

[EventType("marked.v1")]
public sealed record Marked;

public sealed record Mark(string Trail) : IRequest<Decision>;

public sealed record MarkOnce(string Trail) : IRequest<Decision>, IIdentifiedCommand
{
    CommandId IIdentifiedCommand.CommandId => CommandId.From("mark", Trail);
}

public sealed record Trail(int Marks)
{
    public static Trail Create(Marked e) => new(1);

    public Trail Apply(Marked e) => new(Marks + 1);
}

public sealed class TrailHandler(Trail? trail) : IRequestHandler<Mark, Decision>, IRequestHandler<MarkOnce, Decision>
{
    public Task<Decision> Handle(Mark request, CancellationToken cancellationToken) => Decide();

    public Task<Decision> Handle(MarkOnce request, CancellationToken cancellationToken) => Decide();

    private Task<Decision> Decide() => Task.FromResult(trail?.Marks > 9 ? Decision.Nothing : Decision.Emit(new Marked()));
}

public sealed class Worker(IMediator mediator)
{
    public IMediator Mediator => mediator;

    public int Deliveries { get; set; }

    public List<int> EventCounts { get; } = [];

    public TaskCompletionSource Later { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task? Background { get; set; }
}

public sealed class Forwarder(IMediator mediator, Worker worker, IServiceScopeFactory scopes) : INotificationHandler<Opened>
{
    public async Task Handle(Opened notification, CancellationToken cancellationToken)
    {
        await mediator.Send(new Mark("scoped"), cancellationToken);
        await worker.Mediator.Send(new Mark("singleton"), cancellationToken);
        using (var nested = scopes.CreateScope())
            await nested.ServiceProvider.GetRequiredService<IMediator>().Send(new Mark("nested"), cancellationToken);
        worker.EventCounts.Add((await mediator.Send(new MarkOnce("identified"), cancellationToken)).Count);
        Task handed;
        using (ExecutionContext.SuppressFlow())
            handed = Task.Run(() => mediator.Send(new Mark("handed"), cancellationToken), cancellationToken);
        await handed;
        worker.Background ??= SendLaterAsync();
        if (++worker.Deliveries == 1)
            throw new TimeoutException("The first delivery fails.");
    }

    private async Task SendLaterAsync()
    {
        await worker.Later.Task;
        await worker.Mediator.Send(new Mark("later"));
    }
}

[Reaction("forward")]
public sealed class Forward(IMediator mediator) : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        await mediator.Send(new Mark("reaction"), cancellationToken);
}
