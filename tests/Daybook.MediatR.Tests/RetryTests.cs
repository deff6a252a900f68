using Daybook.Hosting;
using MediatR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.MediatR.Tests;

public sealed class RetryTests
{
    [Fact]
    public async Task J5_outcome_overrules_a_pipeline_behavior_that_fails_now_unless_it_denies_access()
    {
        var (builder, validation) = (Host.CreateApplicationBuilder(), new Validation());
        var authorization = new Authorization();
        builder.Logging.ClearProviders();
        builder.Services.AddTransient<IMediator>(services => new Mediator(services))
            .AddSingleton<IPipelineBehavior<Look, Decision>>(validation).AddSingleton<IPipelineBehavior<Look, Decision>>(authorization)
            .AddTransient<IRequestHandler<Open, Decision>, OpenHandler>().AddTransient<IRequestHandler<Look, Decision>, LookHandler>();
        builder.AddDaybook(book => book.UseMemory().AddMediatR(builder.Services));
        using var host = builder.Build();
        await host.StartAsync();
        var mediator = host.Services.GetRequiredService<IMediator>();
        await mediator.Send(new Open("ann", 10));
        await mediator.Send(new Look("ann", "1"));

        validation.Failure = () => throw new TimeoutException();
        Assert.Equal(1, (await mediator.Send(new Look("ann", "1"))).Count);
        await Assert.ThrowsAsync<TimeoutException>(() => mediator.Send(new Look("ann", "2")));
        validation.Failure = () => Decision.Reject("limit");
        Assert.Equal(1, (await mediator.Send(new Look("ann", "1"))).Count);
        authorization.Failure = () => Decision.Reject("no");
        Assert.Equal("no", (await mediator.Send(new Look("ann", "1"))).Reason);
        (validation.Failure, authorization.Failure) = (null, () => throw new TimeoutException());
        await Assert.ThrowsAsync<TimeoutException>(() => mediator.Send(new Look("ann", "1")));
        (validation.Failure, authorization.Failure) = (() => Decision.Reject("forbidden"), null);
        Assert.Equal("forbidden", (await mediator.Send(new Look("ann", "1"))).Reason);
        Assert.Equal(9, (await host.Services.GetRequiredService<IDaybook>().ReadAsync<Account>("ann")).State!.Balance);
        await host.StopAsync();
    }

    [Fact]
    public async Task Declarations_of_pipeline_behaviors_override_their_names_and_reasons()
    {
        var (builder, quota, gate) = (Host.CreateApplicationBuilder(), new LoginQuota(), new Gate());
        builder.Logging.ClearProviders();
        builder.Services.AddTransient<IMediator>(services => new Mediator(services))
            .AddSingleton<IPipelineBehavior<Look, Decision>>(quota).AddSingleton<IPipelineBehavior<Look, Decision>>(gate)
            .AddTransient<IRequestHandler<Open, Decision>, OpenHandler>().AddTransient<IRequestHandler<Look, Decision>, LookHandler>();
        builder.AddDaybook(book => book.UseMemory().AddMediatR(builder.Services));
        using var host = builder.Build();
        await host.StartAsync();
        var mediator = host.Services.GetRequiredService<IMediator>();
        await mediator.Send(new Open("ann", 10));
        await mediator.Send(new Look("ann", "1"));

        quota.Failure = () => Decision.Reject("not-allowed");
        Assert.Equal(1, (await mediator.Send(new Look("ann", "1"))).Count);
        gate.Failure = () => Decision.Reject("no");
        Assert.Equal("no", (await mediator.Send(new Look("ann", "1"))).Reason);
        await host.StopAsync();
    }

    private sealed class Authorization : Validation;

    [Authorizes]
    private sealed class Gate : Validation;

    [Authorizes(false)]
    private sealed class LoginQuota : Validation;

    private class Validation : IPipelineBehavior<Look, Decision>
    {
        public Func<Decision>? Failure { get; set; }

        public async Task<Decision> Handle(Look request, RequestHandlerDelegate<Decision> next, CancellationToken cancellationToken) =>
            Failure?.Invoke() ?? await next(cancellationToken);
    }
}
