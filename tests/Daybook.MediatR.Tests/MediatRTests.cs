using System.Collections.Concurrent;
using Daybook.Hosting;
using Daybook.Projections;
using Daybook.Reactions;
using MediatR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.MediatR.Tests;

/// <summary>An application of MediatR on a book, in a host that checks its container.</summary>
public sealed class MediatRTests : IAsyncLifetime
{
    private readonly IHost _host = Build();

    [Fact]
    public async Task Decision_comes_back_as_it_was_recorded()
    {
        var opened = await SendAsync(new Open("alice", 100));
        Assert.Equal([new Opened("EUR"), new Moved(100)], EventsOf(opened));
        var again = await SendAsync(new Open("alice", 100));
        Assert.Equal(("already-open", "alice is open."), (again.Reason, again.Detail));
        Assert.Equal(100, (await Book.ReadAsync<Account>("alice")).State!.Balance);
    }

    [Fact]
    public async Task Notification_handler_that_an_upcast_leaves_without_events_fails_the_start()
    {
        using var host = Build(book => book.AddUpcast<Greeted, Moved>(_ => new(0)));

        var refused = await Assert.ThrowsAsync<DaybookException>(() => host.StartAsync());

        Assert.Contains($"handles '{typeof(Greeted)}', but would never get", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Send_returns_when_a_marked_projection_shows_the_command()
    {
        using var host = Build(book => book.AddProjection<Sums, Moved>().ConfigureProjections(options => options with
        {
            ReplyTimeout = TimeSpan.FromMinutes(2),
        }));
        await host.StartAsync();
        using var scope = host.Services.CreateScope();
        await scope.ServiceProvider.GetRequiredService<IMediator>().Send(new Open("hal", 100));
        Assert.True((await host.Services.GetRequiredService<IReadModel<Moved>>().GetAsync("hal"))?.Amount >= 100);
        await host.StopAsync();
    }

    [Fact]
    public async Task Result_of_a_decision_comes_back_with_it()
    {
        await SendAsync(new Open("gina", 100));
        using var scope = _host.Services.CreateScope();
        var mediator = scope.ServiceProvider.GetRequiredService<IMediator>();
        var closed = await mediator.Send(new Close("gina"));
        Assert.Equal((100, new Moved(-100)), (closed.Result, EventsOf(closed.Untyped).Single()));
        Assert.Equal("not-found", (await mediator.Send(new Close("nobody"))).Untyped.Reason);
    }

    [Fact]
    public async Task Retry_of_a_command_gets_what_it_did_the_first_time()
    {
        Assert.Empty(EventsOf(await SendAsync(new Look("frank", "1"))));
        await SendAsync(new Open("frank", 10));
        Assert.Equal([new Moved(-1)], EventsOf(await SendAsync(new Look("frank", "2"))));
        await SendAsync(new Look("frank", "3"));
        Assert.Equal([new Moved(-1)], EventsOf(await SendAsync(new Look("frank", "2"))));
        Assert.Empty(EventsOf(await SendAsync(new Look("frank", "1"))));
        Assert.Equal(8, (await Book.ReadAsync<Account>("frank")).State!.Balance);
    }

    [Fact]
    public async Task Retry_of_a_transaction_gets_the_events_of_the_first_time()
    {
        foreach (var account in new[] { "bob", "carol", "dave", "eve" })
            await SendAsync(new Open(account, 100));
        foreach (var to in new[] { "carol", "dave", "eve" }) // in the same partition, and in others
        {
            var first = await SendAsync(new Transfer("bob", to, 10, to));
            await SendAsync(new Transfer(to, "bob", 1, $"back from {to}"));
            var retried = await SendAsync(new Transfer("bob", to, 10, to));
            Assert.Equal([new Moved(-10), new Moved(10)], EventsOf(first));
            Assert.Equal([new Moved(-10), new Moved(10)], EventsOf(retried));
            Assert.Equal(109, (await Book.ReadAsync<Account>(to)).State!.Balance);
        }
        Assert.Equal("not-found", (await SendAsync(new Transfer("bob", "nobody", 1, "nobody"))).Reason);
    }

    [Fact]
    public async Task Behaviours_run_around_commands_and_other_requests_stay_as_they_are()
    {
        Assert.Equal("refused", (await SendAsync(new Open("forbidden", 1))).Reason);
        Assert.Null((await Book.ReadAsync<Account>("forbidden")).State);
        using var scope = _host.Services.CreateScope();
        Assert.Equal("Is it so? Yes.", await scope.ServiceProvider.GetRequiredService<IMediator>().Send(new Ask("Is it so?")));
    }

    [Fact]
    public async Task Committed_events_reach_notification_handlers_which_send_further_commands()
    {
        await SendAsync(new Open("rich", 5));
        var notified = _host.Services.GetRequiredService<Notified>();
        await notified.Of("account/rich").WaitAsync(TimeSpan.FromSeconds(60));
        Assert.Equal(1005, (await Book.ReadAsync<Account>("rich")).State!.Balance);
    }

    [Fact]
    public async Task Handler_that_waits_fails_its_command_and_no_other()
    {
        await SendAsync(new Open("slow", 1));
        var failed = await Assert.ThrowsAsync<DaybookException>(() => SendAsync(new Wait("slow")));
        Assert.Equal(ErrorCode.HandlerFailed, failed.Code);
        Assert.Contains("IPipelineBehavior", failed.Message, StringComparison.Ordinal);
        Assert.False((await SendAsync(new Welcome("slow"))).IsRejected);
    }

    [Fact]
    public void Book_without_handlers_of_MediatR_says_what_comes_first()
    {
        var refused = Assert.Throws<DaybookException>(() => new DaybookBuilder().AddMediatR(new ServiceCollection()));
        Assert.Contains("first", refused.Message, StringComparison.Ordinal);
    }

    public Task InitializeAsync() => _host.StartAsync();

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    private IDaybook Book => _host.Services.GetRequiredService<IDaybook>();

    private static IEnumerable<object> EventsOf(Decision decision) => Enumerable.Range(0, decision.Count).Select(i => decision[i].Event);

    private async Task<Decision> SendAsync(IRequest<Decision> command)
    {
        await using var scope = _host.Services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<IMediator>().Send(command);
    }

    private static IHost Build(Action<DaybookBuilder>? more = null)
    {
        var host = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = Environments.Development });
        host.Services.AddSingleton<Notified>();
        host.Services.AddMediatR(configuration =>
        {
            configuration.TypeEvaluator = type => type != typeof(Forwarder);
            configuration.RegisterServicesFromAssemblyContaining<Open>().AddOpenBehavior(typeof(Guard<,>));
        });
        host.AddDaybook(book =>
        {
            book.UseMemory().AddMediatR(host.Services);
            more?.Invoke(book);
        });
        return host.Build();
    }
}

/// <summary>A behaviour of the application, which may use services.</summary>
public sealed class Guard<TRequest, TResponse>(IServiceProvider services) : IPipelineBehavior<TRequest, TResponse>
    where TRequest : notnull
{
    public async Task<TResponse> Handle(TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
    {
        Assert.NotNull(services.GetService<IDaybook>());
        return request is Open { Account: "forbidden" } && Decision.Reject("refused") is TResponse refused ? refused
            : await next(cancellationToken);
    }
}

/// <summary>The streams whose opening was handled.</summary>
public sealed class Notified
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _streams = new();

    public Task Of(string stream) => Source(stream).Task;

    public TaskCompletionSource Source(string stream) =>
        _streams.GetOrAdd(stream, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
}

public sealed class WelcomeGift(IMediator mediator, ReactionContext delivery, Notified notified) : INotificationHandler<Opened>
{
    public async Task Handle(Opened notification, CancellationToken cancellationToken)
    {
        var stream = delivery.Recorded.Stream.Value;
        if (stream != "account/rich")
            return;
        await mediator.Send(new Welcome("rich"), cancellationToken);
        notified.Source(stream).TrySetResult();
    }
}

[EventType("greeted.v1", ChangesState = false)]
public sealed record Greeted : INotification;

public sealed class GreetedHandler : INotificationHandler<Greeted>
{
    public Task Handle(Greeted notification, CancellationToken cancellationToken) => Task.CompletedTask;
}

/// <summary>Its first attempt fails, so it is behind a reply that does not wait.</summary>
[Projection("sums", RepliesWait = true)]
public sealed class Sums : IDocumentProjection<Moved>
{
    private int _calls;

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Moved ? [projected.Recorded.Stream.Key] : [];

    public Moved Apply(string key, Moved? document, ProjectedEvent projected) => Interlocked.Increment(ref _calls) == 1
        ? throw new DaybookException(ErrorCode.Unavailable, "not yet")
        : new((document?.Amount ?? 0) + ((Moved)projected.Body).Amount);
}
