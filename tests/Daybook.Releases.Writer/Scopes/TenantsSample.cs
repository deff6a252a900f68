using System.Text.Json;
using Daybook.Releases.Accounts;
using Daybook.Releases.Features;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Scopes;

/// <summary>
/// Two tenants and the book outside any scope, which all use the same keys, command ids, tags, unique values, data subjects and name of a
/// subscription. Each has a pending timer. North has forgotten its person, and acknowledged its first enrollment.
/// </summary>
internal sealed class TenantsSample(string folder) : Sample(folder)
{
    public const string North = "north";
    public const string South = "south";

    /// <summary>The tenants, and null for the book itself.</summary>
    public static IReadOnlyList<string?> Scopes { get; } = [North, South, null];

    public override IEnumerable<Step> Steps => Scopes.SelectMany((tenant, i) => new[]
    {
        In(tenant, 1, new Open("a0")),
        In(tenant, 2, new Open("a1")),
        In(tenant, 3, new Deposit("a0", 100 * (i + 1))),
        In(tenant, 4, new Transfer("a0", "a1", 150)),
        In(tenant, 5, new Enroll("physics", "ada")),
        In(tenant, 6, new Enroll("physics", $"student {i}")),
        In(tenant, 7, new ChooseLogin("m1", "everywhere")),
        In(tenant, 8, new ChooseLogin("m2", $"only in {tenant}")),
        In(tenant, 9, new Register("p1", $"Person {i}", $"{i}@example.com")),
        In(tenant, 10, new Hold("pending", FeaturesSample.Due)),
    });

    public override Step Next => In(South, 9000, new Transfer("a0", "a1", 1));

    public static IDaybook ScopeOf(Book book, string? tenant) => tenant is null ? book : book.ForTenant(tenant);

    protected override DaybookBuilder Builder() => base.Builder()
        .AddHandlers(typeof(AccountHandlers)).AddHandlers(typeof(SchoolHandlers)).AddHandlers(typeof(SeatHandlers))
        .AddProjection<Totals, Total>().AddTimers();

    protected override async Task WriteAsync()
    {
        await base.WriteAsync();
        await using var book = await OpenAsync();
        var north = book.ForTenant(North);
        await north.PersonalData.ForgetAsync(StreamId.For("person", "p1"));
        await north.Streams.SubscribeAsync(FeaturesSample.Subscription, FeaturesSample.Enrollments).Take(2).ToListAsync();
        await book.SettleAsync();
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var tenant in Scopes)
        {
            await foreach (var line in ReadScopeAsync(ScopeOf(book, tenant)))
                yield return $"{tenant ?? "no scope"}: {line}";
        }
        foreach (var tenant in Scopes.OfType<string>())
        {
            await foreach (var row in book.ForTenant(tenant).ReadModel<Total>().QueryAsync())
                yield return $"{tenant}: document {row.Key}: {JsonSerializer.Serialize(row.Value)}";
            foreach (var line in await book.EventsAsync($"account/@tenant:{tenant}/a0"))
                yield return line;
        }
        await foreach (var line in book.DocumentsAsync<Total>())
            yield return line;
    }

    private static async IAsyncEnumerable<string> ReadScopeAsync(IDaybook scope)
    {
        yield return await scope.StateAsync<Account>("a0");
        yield return await scope.StateAsync<Account>("a1");
        yield return await scope.StateAsync<Course>("physics");
        yield return await scope.StateAsync<Student>("ada");
        yield return await scope.StateAsync<Member>("m2");
        yield return await scope.StateAsync<Person>("p1");
        yield return await scope.StateAsync<Seat>("pending");
    }

    /// <summary>The step has the id under which the book records the command.</summary>
    private static Step In<TCommand>(string? tenant, int number, TCommand command)
        where TCommand : notnull
    {
        var sent = Step.IdOf(number);
        return new(tenant is null ? sent : sent.InScopeOf(tenant), book => ScopeOf(book, tenant).SendAsync(command, sent));
    }
}
