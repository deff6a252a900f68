using Daybook.Projections;
using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Tenants;

/// <summary>In an application that declares tenants, a call has a tenant or says that it has none.</summary>
public sealed class DeclaredTenantTests
{
    private static readonly StreamId s_ann = new("member/ann");

    [Fact]
    public void Every_call_for_data_fails_without_a_scope_and_works_after_leaving_it() => ClubBook.Run(async club =>
    {
        var book = club.Book;
        Func<Task>[] calls =
        [
            async () => await book.SendAsync(new Join("ann", "a", "red"), club.NewId()),
            async () => await book.ReadAsync<Member>("ann"),
            async () => await book.ReadTogetherAsync<Member, Squad>("ann", "red"),
            async () => await book.OutcomeOfAsync(club.NewId()),
            async () => await book.RejectionsOfAsync(s_ann),
            async () => await book.ReadModel<Standing>().GetAsync("ann"),
            async () => await book.ReadModel<Standing>().Query().PageAsync(5),
            async () => await book.ReadModel<Standing>().OfSink.GetAsync("ann"),
            async () => await book.Streams.ReadAsync(s_ann).CountAsync(),
            async () => await book.Streams.ReadAllAsync().CountAsync(),
            async () => await book.Streams.SubscribeAsync().FirstAsync(),
            async () => await book.Streams.StreamsAsync("member").CountAsync(),
            async () => await book.PersonalData.EventsOfAsync(s_ann).CountAsync(),
            async () => await book.DeadLetters.ListAsync(),
            async () => await book.OpenFeedAsync(default),
        ];

        foreach (var call in calls)
        {
            var refused = await ClubBook.FailsAsync(ErrorCode.InvalidArgument, call());
            Assert.Contains("using (book.LeaveTenant())", refused.Message, StringComparison.Ordinal);
            using var outside = book.LeaveTenant();
            await call();
        }
    }, book => book.SeparateTenants());

    [Theory]
    [InlineData("north")]
    [InlineData(null)]
    public void Reactions_and_timers_have_the_scope_of_their_cause(string? tenant) => ClubBook.Run(async club =>
    {
        await club.ReopenAsync();
        using var scope = tenant is null ? club.Book.LeaveTenant() : club.Book.EnterTenant(tenant);

        await club.AcceptAsync(club.Book, new Join("ann", "a", "red"), new Promise("ann", 10, InSeconds: 2));
        await club.PassAsync(10);

        Assert.Equal([11], await ClubBook.PointsAsync("ann", club.Book));
    }, book => book.SeparateTenants().AddReaction<Welcome>());

    [Fact]
    public void Administration_needs_no_scope() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, new Join("ann", "a", "red"));

        await club.Book.Admin.SuspendTenantAsync("north");
        await club.Book.Admin.DeleteTenantAsync("north");

        Assert.Equal(TenantState.Deleted, Assert.Single(await club.Book.Admin.ListTenantsAsync()).State);
    }, book => book.SeparateTenants().AddReaction<Welcome>());

    [Fact]
    public async Task Scenario_needs_no_scope() =>
        await ProcessScenario.For(book => book.SeparateTenants().AddHandlers(typeof(ClubHandlers)).AddTimers())
            .When(new Join("ann", "a", "red")).ThenState<Member>("ann", member => member.Email == "a");

    [Fact]
    public async Task Projections_with_tables_of_their_own_must_say_how_they_treat_tenants()
    {
        var builder = new DaybookBuilder().UseMemory().SeparateTenants().AddHandlers(typeof(ClubHandlers)).AddTimers()
            .AddProjectionWriter<Standings>((sink, projection) => sink.Writer(projection))
            .AddProjectionWriter<Totals>((sink, projection) => sink.Writer(projection));

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await builder.OpenAsync());

        Assert.Contains("the tables of Standings would mix them", refused.Message, StringComparison.Ordinal);
    }

    [Projection("totals", SharedByTenants = true)]
    private sealed class Totals : IDocumentProjection<Squad>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Squad? Apply(string key, Squad? document, ProjectedEvent projected) => document;
    }
}
