using System.Net;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>A service that a preparation calls is down or late.</summary>
public sealed class OutageGatewayTests
{
    [Fact]
    public async Task Outage_gives_a_problem_and_a_bug_is_left_to_the_application()
    {
        var scale = new Scale();
        await using var gateway = await Gateway.StartAsync(
            options => options.Expose<Weigh>(), replace: services => services.AddSingleton(scale),
            book: book => book.AddHandlers(typeof(WeighHandlers)).AddPreparation<Scale>());
        using var client = new HttpClient { BaseAddress = gateway.Address };
        client.DefaultRequestHeaders.Add("Idempotency-Key", Guid.NewGuid().ToString());
        Exception[] outages =
        [
            new TimeoutException("secret"), new TaskCanceledException("secret"), new HttpRequestException("secret"),
            new TaskCanceledException("secret", new TimeoutException()),
        ];

        foreach (var outage in outages)
        {
            using var response = await SendAsync(outage);
            var body = await response.Content.ReadAsStringAsync();
            Assert.Equal((HttpStatusCode.ServiceUnavailable, "application/problem+json", true),
                (response.StatusCode, response.Content.Headers.ContentType?.MediaType, response.Headers.RetryAfter is not null));
            Assert.Contains("\"code\":\"Unavailable\"", body, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", body, StringComparison.Ordinal);
        }
        Assert.Equal(HttpStatusCode.InternalServerError, (await SendAsync(new InvalidOperationException())).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(null)).StatusCode);

        async Task<HttpResponseMessage> SendAsync(Exception? failure)
        {
            scale.Failure = failure;
            using var content = new StringContent("""{"jar":"a"}""", null, "application/json");
            return await client.PostAsync(new Uri("/daybook/commands/Weigh", UriKind.Relative), content);
        }
    }

    private sealed record Weigh(string Jar);

    private sealed record Weight(int Grams);

    private static class WeighHandlers
    {
        public static Decision Handle(Weigh command, Jar? jar, [Prepared] Weight weight) => Decision.Emit(new PutIn(weight.Grams));
    }

    private sealed class Scale : IPrepare<Weigh, Weight>
    {
        public Exception? Failure { get; set; }

        public ValueTask<Weight> PrepareAsync(Weigh command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            Failure is null ? new(new Weight(3)) : throw Failure;
    }
}
