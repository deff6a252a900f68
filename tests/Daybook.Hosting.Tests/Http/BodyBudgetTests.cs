using Daybook.AspNetCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>The gateway of a process with very little memory.</summary>
[Integration]
public sealed class BodyBudgetTests : IAsyncLifetime, IDisposable
{
    private const int Large = 100_000;

    private readonly BodyBudget _budget = new(memory: 1_500_000);
    private Gateway _gateway = null!;

    public async Task InitializeAsync() => _gateway = await Gateway.StartAsync(replace: services => services.AddSingleton(_budget));

    public async Task DisposeAsync() => await _gateway.DisposeAsync();

    public void Dispose() => _budget.Dispose();

    [Fact]
    public async Task Large_bodies_wait_for_their_turn_or_are_refused_while_small_ones_pass()
    {
        List<Task<Answer>> sent;
        using (await _budget.TurnAsync(Large, default))
        {
            sent = [.. Enumerable.Range(0, 3).Select(_ => PutAsync(Large))];
            Assert.Contains("Retry later", (await await Task.WhenAny(sent)).Problem(429), StringComparison.Ordinal);
            Assert.Equal(200, (await PutAsync(0)).Status);
            Assert.Equal(1, (await _gateway.Book.ReadAsync<Jar>("a")).State!.Amount);
        }

        var accepted = (await Task.WhenAll(sent)).Count(answer => answer.Status == 200);
        Assert.InRange(accepted, 1, 2);
        Assert.Equal(1 + accepted, (await _gateway.Book.ReadAsync<Jar>("a")).State!.Amount);
    }

    [Fact]
    public async Task Memory_is_given_back_whatever_becomes_of_a_request()
    {
        Assert.Equal(200, (await PutAsync(2 * Large)).Status);
        Assert.Contains("memory", (await PutAsync(3 * Large)).Problem(413), StringComparison.Ordinal);
        Assert.Equal(400, (await _gateway.SendAsync("Put", new string(' ', 2 * Large))).Status);

        using var all = _budget.Reserve(_budget.Capacity);
    }

    private Task<Answer> PutAsync(int padding) => _gateway.SendAsync("Put", $$"""{"jar":"a",{{new string(' ', padding)}}"amount":1}""");
}
