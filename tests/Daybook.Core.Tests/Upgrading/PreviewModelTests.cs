using System.Collections.Immutable;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>Models that gave right results with 0.1.0-preview open, and give the same results after a restart.</summary>
public sealed class PreviewModelTests
{
    [Fact]
    public async Task Trusted_keys_without_a_proof_keep_their_streams()
    {
        await ExpectKeyAsync(new Seat(3, 14), "cell/3-14");
        await ExpectKeyAsync(new Uri("urn:isbn:1"), "cell/urn:isbn:1");
        await ExpectKeyAsync(new Sku("s"), "cell/s");
        await ExpectKeyAsync<object>(17, "cell/17");
    }

    [Fact]
    public async Task Helpers_named_like_handlers_and_folds_are_left_out_without_a_warning()
    {
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(WithHelpers));
        Assert.Empty(builder.BuildModel().Warnings.Texts);
        await using var book = await builder.OpenAsync();
        await book.Send(new Do<Helped>("a", new Added(1)));
        await book.Send(new Do<Helped>("a", new Added(2)));
        Assert.Equal(new Helped(3), (await book.ReadAsync<Helped>("a")).State);
    }

    [Fact]
    public async Task Stored_event_without_a_method_leaves_the_state_as_it_is()
    {
        var released = BookOf<Cell>(builder => builder.AddEvent<Named>());
        EventData[] stored = [new(typeof(Named).GetCustomAttributes(false).OfType<EventTypeAttribute>().Single().Name, "{}"u8.ToArray())];
        await using var book = await released.OpenAsync();
        await book.Send(new Do<Cell>("a", new Added(1)));
        await book.Streams.AppendAsync(new("cell/a"), ExpectedVersion.Any, stored, new CommandId(Guid.NewGuid()));

        var read = await book.ReadAsync<Cell>("a");

        Assert.Equal((new Cell(1), 2), (read.State, read.Version.Value));
    }

    [Fact]
    public async Task Category_with_a_slash_keeps_its_states_through_a_truncation()
    {
        var released = BookOf<Nested>(builder => builder);
        await using (var book = await released.OpenAsync())
        {
            await book.Send(new Do<Nested>("a/b", new Added(4)));
            await ReleasedBook.TruncateAsync(book);
        }
        await using var reopened = await released.OpenAsync();
        Assert.Equal(new Nested(4), (await reopened.ReadAsync<Nested>("a/b")).State);
    }

    [Fact]
    public async Task Method_for_an_upcast_event_is_accepted_if_the_state_takes_its_successor()
    {
        var read = await AfterRestartAsync<Both>(builder => builder.AddUpcast<Named, Added>(e => new(e.Name.Length)), new Named("abc"));
        Assert.Equal(new Both(3), read.State);
    }

    [Fact]
    public async Task State_that_JSON_loses_works_without_snapshots_and_is_never_truncated()
    {
        var released = BookOf<Private>(builder => builder.Configure(o => o.SnapshotEvery = 0));
        await released.WriteAsPreviewAsync(book => book.Send(new Do<Private>("a", new Added(1))).AsTask());
        await using var book = await released.OpenAsync();
        await book.Send(new Do<Private>("a", new Added(2)));
        var refused = await Assert.ThrowsAsync<DaybookException>(() => ReleasedBook.TruncateAsync(book));
        Assert.Contains("setter is not public", refused.Message, StringComparison.Ordinal);
        Assert.Equal(3, (await book.ReadAsync<Private>("a")).State!.Sum);
    }

    [Fact]
    public async Task State_with_a_private_setter_works_with_snapshots() =>
        Assert.Equal(3, (await AfterRestartAsync<Private>(builder => builder, new Added(1), new Added(2))).State!.Sum);

    [Fact]
    public async Task State_that_JSON_cannot_write_is_folded_from_its_events() =>
        Assert.Equal(2, (await AfterRestartAsync<BySku>(builder => builder, new Named("a"), new Named("b"))).State!.Counts.Count);

    [Fact]
    public async Task Property_that_the_constructor_computes_is_accepted_unless_it_reads_the_clock()
    {
        Assert.Equal(10, (await AfterRestartAsync<Doubled>(builder => builder, new Added(5))).State!.Twice);
        await States.Refused.WithAsync(typeof(Handlers<Stamped>), "Stamped.At");
    }

    [Fact]
    public async Task Property_that_a_with_expression_leaves_behind_is_never_computed_again()
    {
        await States.Refused.WithAsync(typeof(Handlers<Loan>), "Loan.Principal");
        var loan = await AfterRestartAsync<Loan>(builder => builder.Configure(o => o.SnapshotEvery = 0), new Added(1000), new Added(-300));
        Assert.Equal((700, 1000), (loan.State!.Balance, loan.State.Principal));
    }

    [Fact]
    public Task Key_with_a_hidden_part_is_refused() => States.Refused.WithAsync(typeof(CellHandlers<TenantSku>), "other state");

    [Fact]
    public async Task Comparer_of_a_set_is_kept_in_a_book_of_the_preview() =>
        Assert.Single((await AfterRestartAsync<Club>(builder => builder, new Named("Ann"), new Named("ANN"))).State!.Names);

    [Fact]
    public async Task Comparer_that_the_constructor_sets_survives_snapshots_and_truncation()
    {
        var released = BookOf<FixedClub>(builder => builder);
        await released.WriteAsPreviewAsync(book => book.Send(new Do<FixedClub>("a", new Named("Ann"))).AsTask());
        await using (var truncated = await released.OpenAsync())
            await ReleasedBook.TruncateAsync(truncated);
        await using var book = await released.OpenAsync();
        await book.Send(new Do<FixedClub>("a", new Named("ANN")));
        Assert.Single((await book.ReadAsync<FixedClub>("a")).State!.Names);
    }

    private static async Task ExpectKeyAsync<TKey>(TKey key, string stream)
    {
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(CellHandlers<TKey>));
        await using var book = await builder.OpenAsync();
        await book.Send(new Add<TKey>(key, 1));
        var read = await book.ReadAsync<Cell>(key!);
        Assert.Equal((stream, new Cell(1)), (read.Stream.Value, read.State));
    }

    private static ReleasedBook BookOf<TState>(Func<DaybookBuilder, DaybookBuilder> more)
        where TState : class =>
        new(builder => more(builder.AddHandlers(typeof(Handlers<TState>)).Configure(o => (o.Partitions, o.SnapshotEvery) = (1, 1))));

    /// <summary>The preview writes the first event, and this version the others, each after a restart.</summary>
    private static async Task<Aggregate<TState>> AfterRestartAsync<TState>(
        Func<DaybookBuilder, DaybookBuilder> more, params object[] events)
        where TState : class
    {
        var released = BookOf<TState>(more);
        await released.WriteAsPreviewAsync(book => book.Send(new Do<TState>("a", events[0])).AsTask());
        foreach (var @event in events.Skip(1))
        {
            await using var book = await released.OpenAsync();
            Assert.IsType<Outcome.Accepted>(await book.Send(new Do<TState>("a", @event)));
        }
        await using var last = await released.OpenAsync();
        return await last.ReadAsync<TState>("a");
    }

    internal sealed record Do<TState>(string State, object Event);

    internal static class Handlers<TState>
        where TState : class
    {
        public static Decision Handle(Do<TState> c, TState? state) => Decision.Emit(c.Event);
    }

    internal static class WithHelpers
    {
        public static Decision Handle(Do<Helped> c, Helped? state) => Handle(c, 0);

        public static string Handle(string text) => text;

        private static Decision Handle(Do<Helped> c, int times) => times == 0 ? Handle(c.Event) : Decision.Nothing;

        private static Decision Handle(object @event) => Decision.Emit(@event);
    }

    internal sealed record Helped(int Sum)
    {
        public static Helped Create(Added e) => new Helped(0).Apply(e, 1);

        public Helped Apply(Added e) => Apply(new Named(new string('x', e.Amount)));

        private Helped Apply(Added e, int times) => new(Sum + (e.Amount * times));

        private Helped Apply(Named e) => new(Sum + e.Name.Length);
    }

    [Aggregate("shop/cell")]
    internal sealed record Nested(int Sum)
    {
        public static Nested Create(Added e) => new(e.Amount);
    }

    internal sealed record Both(int Sum)
    {
        public static Both Create(Named e) => new(-1);

        public static Both Create(Added e) => new(e.Amount);
    }

    internal sealed record Private
    {
        public int Sum { get; private init; }

        public static Private Create(Added e) => new() { Sum = e.Amount };

        public Private Apply(Added e) => new() { Sum = Sum + e.Amount };
    }

    internal sealed record BySku(ImmutableDictionary<Sku, int> Counts)
    {
        public static BySku Create(Named e) => new BySku([]).Apply(e);

        public BySku Apply(Named e) => new(Counts.Add(new Sku(e.Name), 1));
    }

    internal sealed record Doubled(int Sum)
    {
        public int Twice { get; } = Math.Abs(Sum) * 2;

        public static Doubled Create(Added e) => new(e.Amount);
    }

    internal sealed record Loan(int Balance)
    {
        public int Principal { get; } = Balance;

        public static Loan Create(Added e) => new(e.Amount);

        public Loan Apply(Added e) => this with { Balance = Balance + e.Amount };
    }

    internal sealed class TenantSku(string tenant, string code)
    {
        public string Code { get; } = code;

        public override string ToString() => $"{tenant}/{Code}";
    }

    internal sealed record Stamped(int Sum)
    {
        public DateTimeOffset At { get; } = DateTimeOffset.UtcNow;

        public static Stamped Create(Added e) => new(e.Amount);
    }

    internal sealed record Club(ImmutableHashSet<string> Names)
    {
        public static Club Create(Named e) => new(ImmutableHashSet.Create(StringComparer.OrdinalIgnoreCase, e.Name));

        public Club Apply(Named e) => new(Names.Add(e.Name));
    }

    internal sealed record FixedClub(ImmutableHashSet<string> Names)
    {
        public ImmutableHashSet<string> Names { get; } = Names.WithComparer(StringComparer.OrdinalIgnoreCase);

        public static FixedClub Create(Named e) => new([e.Name]);

        public FixedClub Apply(Named e) => new(Names.Add(e.Name));
    }
}
