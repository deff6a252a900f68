using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Subscriptions end when the host begins to stop. Its shutdown timeout is infinite here, so one that does not would hang.
/// </summary>
[Integration]
public sealed class StoppingTests
{
    [Theory, InlineData("plain"), InlineData("named"), InlineData("transactions"), InlineData("tenant")]
    public async Task Request_that_streams_a_subscription_ends_cleanly_at_the_stop(string kind)
    {
        await using var gateway = await StartAsync(app => app.MapGet("/feed", (IDaybook book, CancellationToken aborted) =>
            TypedResults.ServerSentEvents(Subscribe(book, kind, aborted))));
        await (kind == "tenant" ? gateway.Book.ForTenant("north") : gateway.Book).SendAsync(new Put("a", 1), new CommandId(Guid.NewGuid()));
        using var reader = new StreamReader(await gateway.Client.Http.GetStreamAsync("/feed"));
        Assert.Equal("data: seen", await reader.ReadLineAsync());

        await gateway.StopAsync().WaitAsync(Wait.Limit);

        Assert.Equal("", (await reader.ReadToEndAsync()).Trim());
    }

    [Fact]
    public async Task Background_service_ends_without_a_failure()
    {
        await using var gateway = await StartAsync(null, services => services.AddHostedService<Follower>());
        var follower = gateway.Services.GetServices<IHostedService>().OfType<Follower>().Single();
        await gateway.PutAsync("a", 1);
        await follower.Seen.Task.WaitAsync(Wait.Limit);

        await gateway.StopAsync().WaitAsync(Wait.Limit);

        Assert.True(follower.ExecuteTask!.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Callers_own_cancellation_still_throws()
    {
        await using var gateway = await StartAsync(null);
        using var cancelled = new CancellationTokenSource();
        var reading = gateway.Book.Streams.SubscribeAsync(cancellationToken: cancelled.Token).CountAsync().AsTask();

        await cancelled.CancelAsync();

        Assert.Equal(cancelled.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading)).CancellationToken);
    }

    private static IAsyncEnumerable<string> Subscribe(IDaybook book, string kind, CancellationToken token) => kind switch
    {
        "named" => book.Streams.SubscribeAsync("feed", cancellationToken: token).Select(each => each.Recorded).Select(_ => "seen"),
        "transactions" => book.Streams.SubscribeToTransactionsAsync(cancellationToken: token).Select(_ => "seen"),
        "tenant" => book.ForTenant("north").Streams.SubscribeAsync(cancellationToken: token).Select(_ => "seen"),
        _ => book.Streams.SubscribeAsync(cancellationToken: token).Select(_ => "seen"),
    };

    private static Task<Gateway> StartAsync(Action<WebApplication>? map, Action<IServiceCollection>? more = null) => Gateway.StartAsync(
        replace: more + (services => services.Configure<HostOptions>(options => options.ShutdownTimeout = Timeout.InfiniteTimeSpan)),
        outside: map);

    /// <summary>Forgets to pass its token.</summary>
    private sealed class Follower(IEventStore streams) : BackgroundService
    {
        public TaskCompletionSource Seen { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await foreach (var _ in streams.SubscribeAsync("follower", cancellationToken: CancellationToken.None).Select(e => e.Recorded))
                Seen.TrySetResult();
        }
    }
}
