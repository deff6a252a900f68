using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

public sealed class IdPropertyTests
{
    [Theory, InlineData(null), InlineData("north")]
    public async Task Empty_id_gets_the_key_in_the_cache_and_in_a_fold_from_the_journal(string? tenant)
    {
        Assert.Equal(7, (await CreateAsync<Keyed<int>>(tenant)).Id);
        Assert.Equal("7", (await CreateAsync<Keyed<string>>(tenant)).Id);
        Assert.Equal(new CartNumber(7), (await CreateAsync<Keyed<CartNumber>>(tenant)).Id);
        Assert.Equal(new CartNumber(7), (await CreateAsync<Keyed<CartNumber?>>(tenant)).Id);
    }

    [Fact]
    public async Task Key_replaces_what_the_first_event_has_set_unless_it_does_not_fit()
    {
        Assert.Equal("7", (await CreateAsync<Named>(null)).Id);
        Assert.Equal(Guid.Empty, (await CreateAsync<Keyed<Guid>>(null)).Id);
        Assert.Equal(7, (await CreateAsync<Created>(null)).Id);
    }

    private static async Task<T> CreateAsync<T>(string? tenant) where T : class
    {
        await using var whole = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers<T>)).OpenAsync();
        IDaybook book = tenant is null ? whole : whole.ForTenant(tenant);
        await book.SendAsync(new Start(7), CommandId.From("cart", "1"));
        await book.SendAsync(new Add(7, [1]), CommandId.From("cart", "2"));
        var cached = (await book.ReadAsync<T>(7)).State!;
        Assert.Equivalent(cached, (await book.ReadAsync<T>(7, new StreamVersion(1))).State, strict: true);
        return cached;
    }

    internal readonly record struct CartNumber(long Value);

    internal abstract class Entity<TId>
    {
        public TId? Id { get; protected set; }

        public int Adds { get; private set; } = 1;

        public void Apply(Added e) => Adds = e.Count;
    }

    [Aggregate("keyed")]
    internal sealed class Keyed<TId>(Started e) : Entity<TId>
    {
        public string Owner { get; } = e.Owner;
    }

    internal sealed class Named : Entity<string>
    {
        public Named(Started e) => Id = e.Owner;
    }

    internal sealed record Created(int Id)
    {
        public static Created Create(Started e) => new(0);

        public Created Apply(Added e) => this;
    }
}
