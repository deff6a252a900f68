using System.Collections.Concurrent;
using Daybook.AspNetCore;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Exceptions that quote marked values are logged without them, whoever logs them.</summary>
[Integration]
public sealed class MaskedLogTests
{
    private const string Name = "Zoltana", Number = "7310442";

    private readonly FullLog _log = new();

    [Theory]
    [InlineData("handler", 500), InlineData("fold", 500), InlineData("timer", 200), InlineData("reaction", 200)]
    [InlineData("projection", 200), InlineData("preparation", 500), InlineData("outage", 503), InlineData("behavior", 500)]
    public async Task Log_has_the_failure_but_not_the_values(string place, int status)
    {
        await using var gateway = await StartAsync();

        Assert.Equal(status, (await EnrollAsync(gateway, place)).Status);

        await ExpectMaskedAsync($"{place} cannot use *** (***)");
    }

    [Fact]
    public async Task Text_of_a_personal_state_is_masked_too()
    {
        await using var gateway = await StartAsync();
        await EnrollAsync(gateway, "nowhere");

        Assert.Equal(500, (await gateway.SendAsync(nameof(Greet), """{"member":"m1"}""")).Status);

        await ExpectMaskedAsync("m1 cannot use *** (0)");
    }

    [Fact]
    public async Task Exception_of_a_routes_function_is_logged_without_the_body()
    {
        await using var gateway = await StartAsync();

        var answer = await gateway.Client.PostAsync("/daybook/remind", $$"""{"member":"m1","name":"{{Name}}","number":{{Number}}}""");

        Assert.Equal(500, answer.Status);
        await ExpectMaskedAsync("route cannot use *** (***)");
    }

    [Fact]
    public async Task Path_is_logged_without_its_values()
    {
        await using var gateway = await StartAsync();

        Assert.Equal(500, (await gateway.Client.PostAsync($"/daybook/enroll/{Name}", "")).Status);

        await ExpectMaskedAsync("/daybook/enroll/{name} failed");
    }

    [Fact]
    public async Task Sender_gets_the_exception_of_a_preparation_unchanged_and_that_of_a_handler_masked()
    {
        await using var gateway = await StartAsync();

        var own = await Assert.ThrowsAsync<AggregateException>(() => SendAsync("preparation"));
        var failed = await Assert.ThrowsAsync<DaybookException>(() => SendAsync("handler"));

        Assert.Contains(Name, own.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.HandlerFailed, failed.Code);
        Assert.DoesNotContain(Name, failed.ToString(), StringComparison.Ordinal);
        Assert.All([nameof(FormatException), nameof(FailAt)], part => Assert.Contains(part, failed.ToString(), StringComparison.Ordinal));

        async Task SendAsync(string place) => await gateway.Book.SendAsync(new Enroll("m1", place, Name, 1), new CommandId(Guid.NewGuid()));
    }

    /// <summary>The values are in a cause, next to a control character.</summary>
    private static void FailAt(string place, string wanted, string? name, long? number)
    {
        if (place == wanted)
            throw new AggregateException(new FormatException($"{place} cannot use {name} ({number})\a"));
    }

    private static Task<Answer> EnrollAsync(Gateway gateway, string place) =>
        gateway.SendAsync(nameof(Enroll), $$"""{"member":"m1","place":"{{place}}","name":"{{Name}}","number":{{Number}}}""");

    private async Task ExpectMaskedAsync(string text)
    {
        await Wait.UntilAsync(() => _log.Entries.Any(entry => entry.Contains(text, StringComparison.Ordinal)), "the failure was logged");
        Assert.All([Name, Number], value => Assert.DoesNotContain(_log.Entries, entry => entry.Contains(value, StringComparison.Ordinal)));
    }

    private Task<Gateway> StartAsync() => Gateway.StartAsync(
        options => options.Expose<Enroll>().Expose<Greet>(),
        all =>
        {
            all.MapCommand("/enroll/{name}", (_, request) => new Enroll("m1", "handler", request.Route("name"), 1));
            all.MapCommand<Remind, Greet>("/remind",
                (body, _) => throw new FormatException($"route cannot use {body.Name} ({body.Number})"));
        },
        services => services.AddSingleton<ILoggerProvider>(_log),
        book: book => book.AddHandlers(typeof(Handlers)).AddPreparation<Lookup>().AddBehavior<Check>().AddReaction<Welcome>()
            .AddProjection<Roster, JarRow>().AddTimers().ConfigureProjections(options => options with { AttemptsBeforeParking = 1 }));

    private sealed record Enroll(string Member, string Place, [PersonalData] string Name, [PersonalData] long Number);

    private sealed record Remind(string Member, [PersonalData] string? Name, [PersonalData] long? Number);

    private sealed record Greet(string Member);

    [EventType("masked.enrolled")]
    private sealed record Enrolled(string Place, [PersonalData] string? Name, [PersonalData] long? Number);

    private sealed record Member(string Key, string? Name)
    {
        public static Member Create(Enrolled e)
        {
            FailAt("fold", e.Place, e.Name, e.Number);
            return new("m1", e.Name);
        }
    }

    private sealed record Fee(int Amount);

    private static class Handlers
    {
        public static Decision Handle(Enroll c, Member? member, [Prepared] Fee fee, CommandContext context)
        {
            FailAt("handler", c.Place, c.Name, c.Number);
            var decision = Decision.Emit(new Enrolled(c.Place, c.Name, c.Number));
            return c.Place == "timer" ? decision.Schedule(new Remind(c.Member, c.Name, c.Number), context.Time, "remind") : decision;
        }

        public static Decision Handle(Remind c, Member member) => throw new FormatException($"timer cannot use {c.Name} ({c.Number})");

        public static Decision Handle(Greet c, Member member) => throw new FormatException($"{member.Key} cannot use {member.Name} (0)");
    }

    private sealed class Lookup : IPrepare<Enroll, Fee>
    {
        public ValueTask<Fee> PrepareAsync(Enroll command, CommandId id, CommandOptions options, CancellationToken cancellationToken)
        {
            FailAt("preparation", command.Place, command.Name, command.Number);
            return command.Place == "outage" ? throw new TimeoutException($"outage cannot use {command.Name} ({command.Number})")
                : new(new Fee(1));
        }
    }

    [Authorizes(false)]
    private sealed class Check : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
        {
            if (command is Enroll c)
                FailAt("behavior", c.Place, c.Name, c.Number);
            return next(options);
        }
    }

    [Reaction("welcome")]
    private sealed class Welcome : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Enrolled;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            var e = (Enrolled)context.Event;
            FailAt("reaction", e.Place, e.Name, e.Number);
            return default;
        }
    }

    [Projection("roster")]
    private sealed class Roster : IDocumentProjection<JarRow>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Enrolled ? ["all"] : [];

        public JarRow Apply(string key, JarRow? document, ProjectedEvent projected)
        {
            var e = (Enrolled)projected.Body;
            FailAt("projection", e.Place, e.Name, e.Number);
            return new(key, 1);
        }
    }

    /// <summary>Keeps the warnings and errors, with all that a logger could print of them.</summary>
    private sealed class FullLog : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Entries { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
                Entries.Enqueue($"{formatter(state, exception)} {exception} {exception?.Message} {exception?.GetBaseException().Message}");
        }

        public void Dispose()
        {
        }
    }
}
