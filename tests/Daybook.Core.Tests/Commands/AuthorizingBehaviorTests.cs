using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Commands;

/// <summary>Which failures of a behavior reach the sender of a retry.</summary>
public sealed class AuthorizingBehaviorTests
{
    [Theory]
    [InlineData("JWTAuthFilter")]
    [InlineData("OAuth2Behavior`1")]
    [InlineData("RequireLogIn")]
    [InlineData("Authorizer")]
    [InlineData("AdministratorsOnly")]
    [InlineData("OwnershipCheck")]
    [InlineData("NOT_SIGNED_IN")]
    [InlineData("accessdenied")]
    [InlineData("missing permissions")]
    public void Whole_words_suggest_authorization(string name) => Assert.True(AuthorizationWords.Suggest(name));

    [Theory]
    [InlineData("CatalogInventoryCheck")]
    [InlineData("AuthorQuota")]
    [InlineData("PerMinuteLimit")]
    [InlineData("accessory-sold-out")]
    [InlineData("BadmintonCourtException")]
    public void Parts_of_words_do_not(string name) => Assert.False(AuthorizationWords.Suggest(name));

    [Fact]
    public async Task Declaration_overrides_every_name()
    {
        Assert.IsType<Outcome.Rejected>(await RetryAsync<Gate>("sold-out"));
        Assert.IsType<Outcome.Rejected>(await RetryAsync<SideGate>("sold-out"));
        await Assert.ThrowsAsync<TimeoutException>(() => RetryAsync<Gate>(new TimeoutException()));
        Assert.IsType<Outcome.Accepted>(await RetryAsync<LoginQuota>("not-allowed"));
        Assert.IsType<Outcome.Accepted>(await RetryAsync<LoginQuota>(new PermissionQuotaException()));
    }

    [Fact]
    public async Task Explicit_denial_stands_whatever_is_declared()
    {
        Assert.IsType<Outcome.Rejected>(await RetryAsync<LoginQuota>("forbidden"));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => RetryAsync<LoginQuota>(new UnauthorizedAccessException()));
    }

    [Fact]
    public async Task Later_behavior_can_deny_the_retry() =>
        Assert.IsType<Outcome.Rejected>(await RetryAsync<LoginQuota>("sold-out", book => book.AddBehavior<Gate>()));

    private static async Task<Outcome> RetryAsync<TBehavior>(object failure, Action<DaybookBuilder>? addLater = null)
        where TBehavior : Limit
    {
        var (script, id) = (new Script(), Books.NewId());
        await using var services = new ServiceCollection().AddSingleton(script).BuildServiceProvider();
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers)).AddBehavior<TBehavior>();
        addLater?.Invoke(builder);
        await using var book = await builder.OpenAsync(services);
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Reserve("a"), id));
        script.Failure = failure;
        return await book.SendAsync(new Reserve("a"), id);
    }

    private sealed class Script
    {
        public object? Failure { get; set; }
    }

    private class Limit(Script script) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            script.Failure switch
            {
                Exception error => throw error,
                string reason => new(new Outcome.Rejected(id, reason, null)),
                _ => next(options),
            };
    }

    [Authorizes]
    private class Gate(Script script) : Limit(script);

    private sealed class SideGate(Script script) : Gate(script);

    [Authorizes(false)]
    private sealed class LoginQuota(Script script) : Limit(script);

    private sealed class PermissionQuotaException : Exception;

    private sealed record Reserve(string Seat);

    [EventType("tests.seat-reserved.v1")]
    private sealed record Reserved;

    private sealed record Seat
    {
        public static Seat Create(Reserved e) => new();
    }

    private static class Handlers
    {
        public static Decision Handle(Reserve c, Seat? seat) => Decision.Emit(new Reserved());
    }
}
