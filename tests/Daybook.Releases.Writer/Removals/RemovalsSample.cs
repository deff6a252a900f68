using Daybook.Releases.Accounts;
using Daybook.Releases.Features;
using Daybook.Releases.Samples;
using Daybook.Releases.Scopes;

namespace Daybook.Releases.Removals;

/// <summary>
/// Three tenants, each in its own placement group, with an events table and rejections that have users and encrypted details. One tenant
/// is deleted, one is suspended, and the third has a redacted event.
/// </summary>
internal sealed class RemovalsSample(string folder) : Sample(folder)
{
    public const string Active = "active";
    public const string Suspended = "suspended";
    public const string Deleted = "deleted";

    private static readonly StreamId s_order = StreamId.For("order", "o1");

    public override IEnumerable<Step> Steps => StepsOf(Active);

    public override Step Next => In(Active, 9000, new Transfer("a0", "a1", 1));

    protected override DaybookBuilder Builder() => base.Builder().UsePlacement(PlacementRule.ByTenant())
        .AddHandlers(typeof(AccountHandlers)).AddHandlers(typeof(OrderHandlers)).AddHandlers(typeof(SeatHandlers))
        .AddProjection<Totals, Total>().AddTimers().AddEventsTable();

    protected override async Task WriteAsync()
    {
        await RunAsync([.. Steps, .. StepsOf(Suspended), .. StepsOf(Deleted)]);
        await using var book = await OpenAsync();
        await book.Admin.RedactAsync(new(new StreamId($"order/@tenant:{Active}/o1"), [1], [new("note")], "Ticket 1") { User = "ada" });
        await book.Admin.DeleteTenantAsync(Deleted);
        await book.SettleAsync();
        await book.Admin.SuspendTenantAsync(Suspended);
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        var active = book.ForTenant(Active);
        foreach (var tenant in await book.Admin.ListTenantsAsync())
            yield return $"tenant {tenant.Name}: {tenant.State}";
        yield return await active.StateAsync<Account>("a0");
        yield return await active.StateAsync<Order>("o1");
        yield return await active.StateAsync<Seat>("pending");
        foreach (var line in await book.EventsAsync($"order/@tenant:{Active}/o1"))
            yield return line;
        foreach (var stream in (StreamId[])[s_order, StreamId.For("account", "a1")])
        {
            foreach (var each in (await active.RejectionsOfAsync(stream)).Commands)
                yield return $"rejection of {each.Type} by {each.User} on {each.Time:O}: {((Outcome.Rejected)each.Outcome).Detail}";
        }
        await foreach (var row in active.ReadModel<Total>().QueryAsync())
            yield return $"document {row.Key}: {row.Value.Amount}";
    }

    private static IEnumerable<Step> StepsOf(string tenant) =>
    [
        In(tenant, 1, new Open("a0")),
        In(tenant, 2, new Open("a1")),
        In(tenant, 3, new Deposit("a0", 100)),
        In(tenant, 4, new Transfer("a0", "a1", 30)),
        In(tenant, 5, new Transfer("a0", "a1", 500)),
        In(tenant, 6, new Place("o1", $"Buyer of {tenant}", $"card 4111 of {tenant}", 25)),
        In(tenant, 7, new Place("o1", "Somebody else", "", 1)),
        In(tenant, 8, new Hold("pending", FeaturesSample.Due)),
    ];

    private static Step In<TCommand>(string tenant, int number, TCommand command)
        where TCommand : notnull => new(Step.IdOf(number).InScopeOf(tenant),
            book => book.ForTenant(tenant).SendAsync(command, Step.IdOf(number), new CommandOptions { User = "clerk" }));
}
