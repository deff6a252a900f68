using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Scenarios;
using Daybook.Tiering;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Testing.Tests.Scenarios;

/// <summary>Scenarios take what an application registers, and open nothing of it.</summary>
public sealed class RealRegistrationTests
{
    private static readonly string s_under = Path.Combine(Path.GetTempPath(), $"daybook-unused-{Guid.NewGuid():N}");

    [Fact]
    public async Task Process_runs_without_the_stores_and_gets_the_services_of_a_host()
    {
        await ProcessScenario.For(book => Register(book).AddReaction<Rewarding>(ServiceLifetime.Scoped))
            .When(new Open("alice")).ThenSent(new Deposit("alice", 2026)).ThenState<Purse>("alice", purse => purse.Amount == 2026);
        Assert.False(Directory.Exists(s_under));
    }

    [Fact]
    public async Task Handlers_run_without_the_stores() => await Scenario.For(book => Register(book))
        .Given("alice", new Opened("EUR")).When(new Deposit("alice", 1)).Then("alice", new Deposited(1));

    [Fact]
    public async Task Old_event_finds_its_aggregate_through_its_upcast() =>
        await Scenario.For(book => book.AddHandlers(typeof(PurseHandlers)).AddUpcast<OpenedInEuro, Opened>(_ => new("EUR")))
            .Given("alice", new OpenedInEuro()).When(new Deposit("alice", 1)).ThenState<Purse>("alice", purse => purse.Currency == "EUR");

    [Fact]
    public async Task Old_event_without_its_upcast_is_named_with_the_remedy()
    {
        static Scenario Purses() => Scenario.For(book => book.AddHandlers(typeof(PurseHandlers)).AddEvent<OpenedInEuro>());
        foreach (var given in new[] { Purses().Given("alice", new OpenedInEuro()), Purses().Given<Purse>("alice", new OpenedInEuro()) })
        {
            var failure = await Assert.ThrowsAsync<ScenarioException>(
                async () => await given.When(new Deposit("alice", 1)).Then("alice", new Deposited(1)));
            Assert.Contains("No state takes events of type OpenedInEuro", failure.Message, StringComparison.Ordinal);
            Assert.Contains("AddUpcast<OpenedInEuro, ", failure.Message, StringComparison.Ordinal);
        }
    }

    private static DaybookBuilder Register(DaybookBuilder book) => book
        .UseLedgers(_ => throw Used()).UseCoordinator(_ => throw Used()).UseProjectionSink(_ => throw Used())
        .WithTiers(tiers => tiers.Offload(Under.Folder(s_under), TimeSpan.Zero))
        .AddHandlers(typeof(PurseHandlers)).AddHandlers(typeof(OpeningHandlers)).AddTimers()
        .AddProjection<Totals, Total>().AddProjectionWriter<Table>((_, _) => throw Used());

    private static InvalidOperationException Used() => new("A store of the application was opened.");

    [EventType("purse.opened-in-euro")] public sealed record OpenedInEuro;

    public sealed record Open(string Purse);

    public static class OpeningHandlers
    {
        public static Decision Handle(Open c, Purse? purse) => Decision.Emit(new Opened("EUR"));
    }

    [Projection("table")]
    private sealed class Table;

    [Reaction("rewarding")]
    private sealed class Rewarding(IDaybook book, IReadModel<Total> totals, TimeProvider time, ILogger<Rewarding> logger) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            Assert.NotNull(logger);
            Assert.Null(await totals.GetAsync("all", cancellationToken));
            // Blocks its thread, as old code does.
            book.SendAsync(new Deposit("alice", time.GetUtcNow().Year), context.Id.ToCommandId(""), cancellationToken: cancellationToken)
                .AsTask().Wait(cancellationToken);
        }
    }
}
