using Daybook.Embedded;
using Daybook.MediatR;
using Daybook.MediatR.Tests;
using Daybook.Projections;
using Daybook.Reactions;
using MediatR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wait = Daybook.Servers.Wait;

namespace Daybook.Hosting.Tests.MediatR;

/// <summary>A command that a notification handler or a reaction gives to the mediator takes effect once, however often they run.</summary>
public sealed class RedeliveryTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Script _script = new();

    [Fact]
    public async Task Retry_runs_only_the_handlers_that_have_not_finished()
    {
        var (first, second) = (0, 0);
        _script.First = (mediator, _) => mediator.Send(new Tip("ann", ++first));
        _script.Second = async (mediator, _) =>
        {
            await mediator.Send(new Tip("ann", 10));
            FailIf(++second < 3);
        };

        Assert.Equal(11, await RunAsync(book => book.UseMemory()));
        Assert.Equal((1, 3), (first, second));
    }

    [Fact]
    public async Task Commands_keep_their_ids_after_a_restart_if_another_handler_or_type_of_command_is_left_out()
    {
        await InterruptAsync(
            (mediator, _) => mediator.Send(new Tip("ann", 1)),
            async (mediator, _) =>
            {
                await mediator.Send(new Close("ann"));
                await mediator.Send(new Tip("ann", 10));
            });
        _script.First = (_, _) => Task.CompletedTask;
        _script.Second = async (mediator, _) =>
        {
            await mediator.Send(new Tip("ann", 10));
            await mediator.Send(new Tip("ann", 100));
        };

        Assert.Equal(110, await RunAsync(book => book.UseEmbedded(_folder.Path), opens: false));
    }

    [Fact]
    public async Task Delivery_that_the_last_release_began_keeps_its_ids()
    {
        await InterruptAsync(
            (_, context) => context.SendAsync(new Tip("ann", 1), "Tip 1").AsTask(),
            (_, context) => context.SendAsync(new Tip("ann", 10), "Tip 2").AsTask());
        _script.First = (mediator, _) => mediator.Send(new Tip("ann", 1));
        _script.Second = async (mediator, _) =>
        {
            await mediator.Send(new Tip("ann", 10));
            await mediator.Send(new Tip("ann", 100));
        };

        Assert.Equal(111, await RunAsync(book => book.UseEmbedded(_folder.Path), opens: false));
    }

    [Theory, InlineData(true, "Tip 2"), InlineData(false, "Daybook.Hosting.Tests.MediatR.RedeliveryTests+SecondHandler Tip 1")]
    public async Task Steps_have_the_names_of_the_books_level(bool isPrevious, string step)
    {
        Outcome? recorded = null;
        _script.First = (mediator, _) => mediator.Send(new Tip("ann", 1));
        _script.Second = async (mediator, context) =>
        {
            await mediator.Send(new Tip("ann", 10));
            recorded = await context.Book.OutcomeOfAsync(context.Id.ToCommandId(step));
            FailIf(context.Attempt == 1);
        };

        Assert.Equal(11, await RunAsync(book => isPrevious ? book.UseMemory().AtPreviousLevel() : book.UseMemory()));
        Assert.IsType<Outcome.Accepted>(recorded);
    }

    [Fact]
    public async Task Ordinary_reaction_sends_each_command_once_and_resends_one_that_was_not_found()
    {
        _script.Reaction = async (mediator, context) =>
        {
            if (context.Attempt == 1)
                await mediator.Send(new Tip("nobody", 5));
            await mediator.Send(new Tip("ann", context.Attempt));
            await mediator.Send(new Tip("ann", 10));
            if (context.Attempt == 2)
                await context.SendAsync(new Open("bob", 0), "bob");
            var late = await mediator.Send(new Tip("bob", 1));
            FailIf(late.IsRejected);
        };

        Assert.Equal(11, await RunAsync(book => book.UseMemory().AddReaction<Ordinary>()));
    }

    public void Dispose() => _folder.Dispose();

    private static void FailIf(bool fails)
    {
        if (fails)
            throw new TimeoutException("The mail server does not respond.");
    }

    /// <summary>Runs both handlers, and stops the host before the second has finished.</summary>
    private async Task InterruptAsync(Func<IMediator, ReactionContext, Task> first, Func<IMediator, ReactionContext, Task> second)
    {
        var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _script.First = first;
        _script.Second = async (mediator, context) =>
        {
            await second(mediator, context);
            sent.TrySetResult();
            FailIf(true);
        };
        using var host = await StartAsync(book => book.UseEmbedded(_folder.Path), opens: true);
        await sent.Task.WaitAsync(Wait.Limit);
        await host.StopAsync();
    }

    /// <returns>Ann's balance when all deliveries have ended.</returns>
    private async Task<decimal?> RunAsync(Func<DaybookBuilder, DaybookBuilder> store, bool opens = true)
    {
        using var host = await StartAsync(store, opens);
        var book = host.Services.GetRequiredService<IDaybook>();
        await Testing.SettlingExtensions.WaitUntilSettledAsync(book, Wait.Limit);
        var balance = (await book.ReadAsync<Account>("ann")).State?.Balance;
        await host.StopAsync();
        return balance;
    }

    private async Task<IHost> StartAsync(Func<DaybookBuilder, DaybookBuilder> store, bool opens)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddTransient<ServiceFactory>(provider => provider.GetRequiredService).AddTransient<IMediator, Mediator>()
            .AddTransient<IRequestHandler<Open, Decision>, OpenHandler>().AddTransient<IRequestHandler<Tip, Decision>, TipHandler>()
            .AddTransient<IRequestHandler<Close, Decision<decimal>>, CloseHandler>().AddSingleton(_script)
            .AddTransient<INotificationHandler<Opened>, FirstHandler>().AddTransient<INotificationHandler<Opened>, SecondHandler>();
        builder.AddDaybook(book => store(book).AddMediatR(builder.Services)
            .ConfigureProjections(options => options with { FirstRetryDelay = TimeSpan.FromMilliseconds(10) }));
        var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        if (opens)
            await host.Services.GetRequiredService<IMediator>().Send(new Open("ann", 0));
        return host;
    }

    public sealed record Tip(string Account, decimal Amount) : IRequest<Decision>;

    public sealed class TipHandler(Account account) : IRequestHandler<Tip, Decision>
    {
        public Task<Decision> Handle(Tip request, CancellationToken cancellationToken) =>
            Task.FromResult(account.Balance > 1000 ? Decision.Nothing : Decision.Emit(new Moved(request.Amount)));
    }

    private sealed class Script
    {
        public Func<IMediator, ReactionContext, Task> First { get; set; } = (_, _) => Task.CompletedTask;

        public Func<IMediator, ReactionContext, Task> Second { get; set; } = (_, _) => Task.CompletedTask;

        public Func<IMediator, ReactionContext, Task> Reaction { get; set; } = (_, _) => Task.CompletedTask;
    }

    private sealed class FirstHandler(Script script, IMediator mediator, ReactionContext context) : INotificationHandler<Opened>
    {
        public Task Handle(Opened notification, CancellationToken cancellationToken) => script.First(mediator, context);
    }

    private sealed class SecondHandler(Script script, IMediator mediator, ReactionContext context) : INotificationHandler<Opened>
    {
        public Task Handle(Opened notification, CancellationToken cancellationToken) => script.Second(mediator, context);
    }

    [Reaction("ordinary")]
    private sealed class Ordinary(Script script, IMediator mediator) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected is { Body: Opened, Recorded.Stream.Key: "ann" };

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await script.Reaction(mediator, context);
    }
}
