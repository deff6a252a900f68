using Daybook.Memory;
using Daybook.Subjects;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Daybook.Hosting.Tests;

/// <summary>What a book finds when it opens shows in the <c>progress</c> check until it is fixed, and the process stays ready.</summary>
public sealed class FindingsHealthTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly MemorySubjectKeyStore _keys = new();

    [Fact]
    public async Task Missing_key_degrades_until_its_subject_is_forgotten()
    {
        var older = new MemorySubjectKeyStore();
        await using (var before = await StartAsync(typeof(Handlers), _keys))
        {
            await NameAsync(before, "1", "Ann");
            await _keys.CopyToAsync(older);
            await NameAsync(before, "2", "Bob");
        }
        await using var host = await StartAsync(typeof(Handlers), older);
        await ExpectDegradedAsync(host, "key store", "'guest/2'");

        await IBookHost.Of(host.Book)!.Local!.PersonalData.ForgetAsync(StreamId.For("guest", "2"));
        Assert.Equal(HealthStatus.Healthy, (await host.HealthAsync("progress")).Status);
    }

    [Fact]
    public async Task Duplicate_degrades_until_a_backfill_finds_it_resolved()
    {
        await using (var before = await StartAsync(typeof(Handlers), _keys))
        {
            await NameAsync(before, "1", "Ann");
            await NameAsync(before, "2", "Ann");
        }
        await using var host = await StartAsync(typeof(UniqueHandlers), _keys);
        await ExpectDegradedAsync(host, "unique values", "have the same [Unique] Name");

        await NameAsync(host, "2", "Bob");
        Assert.Empty((await host.Book.Admin.BackfillUniqueValuesAsync()).Conflicts);
        Assert.Equal(HealthStatus.Healthy, (await host.HealthAsync("progress")).Status);
    }

    private static async Task ExpectDegradedAsync(TestHost host, string part, string text)
    {
        await host.ReadyAsync();
        await Wait.UntilAsync(async () => (await host.HealthAsync("progress")).Status == HealthStatus.Degraded, "the check has ended");
        var health = await host.HealthAsync("progress");
        Assert.All([health.Description, $"{health.Data[part]}"], found => Assert.Contains(text, found, StringComparison.Ordinal));
        Assert.DoesNotContain("Ann", health.Description, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Healthy, (await host.HealthAsync("ready")).Status);
    }

    private static async Task NameAsync(TestHost host, string guest, string name) =>
        Assert.IsType<Outcome.Accepted>(await host.Book.SendAsync(new NameGuest(guest, name), new CommandId(Guid.NewGuid())));

    private async Task<TestHost> StartAsync(Type handlers, ISubjectKeyStore keys)
    {
        var host = new TestHost(book => book.UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator)).UseSubjectKeys(keys)
            .AddHandlers(handlers), hasProjection: false);
        await host.StartAsync();
        return host;
    }

    private sealed record NameGuest(string Guest, string Name);

    [EventType("hosting.guest-named")]
    private sealed record Named([PersonalData] string? Name);

    private sealed record Guest(string? Name)
    {
        public static Guest Create(Named e) => new(e.Name);

        public Guest Apply(Named e) => this with { Name = e.Name };
    }

    [Aggregate("guest")]
    private sealed record UniqueGuest([property: Unique] string? Name)
    {
        public static UniqueGuest Create(Named e) => new(e.Name);

        public UniqueGuest Apply(Named e) => this with { Name = e.Name };
    }

    private static class Handlers
    {
        public static Decision Handle(NameGuest c, Guest? guest) => Decision.Emit(new Named(c.Name));
    }

    private static class UniqueHandlers
    {
        public static Decision Handle(NameGuest c, UniqueGuest? guest) => Decision.Emit(new Named(c.Name));
    }
}
