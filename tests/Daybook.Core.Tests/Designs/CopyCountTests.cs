using System.Collections.Concurrent;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

/// <summary>Counts the objects that a handler and a fold get, each of which is a copy of the state.</summary>
public sealed class CopyCountTests
{
    private static readonly ConcurrentDictionary<object, bool> s_seen = new(ReferenceEqualityComparer.Instance);

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Command_makes_two_copies_however_many_events_it_has()
    {
        await using var book = await OpenAsync();
        await book.Send(new Start(1));
        s_seen.Clear();

        await book.Send(new Add(1, [.. Enumerable.Range(0, 50)]));

        Assert.Equal(2, s_seen.Count);
    }

    [Fact]
    public async Task Load_folds_all_events_into_one_object()
    {
        await using (var first = await OpenAsync())
        {
            await first.Send(new Start(1));
            for (var i = 0; i < 60; i++)
                await first.Send(new Add(1, [.. Enumerable.Range(0, 50)]));
        }
        await using var book = await OpenAsync();
        s_seen.Clear();

        Assert.Equal(3000, (await book.ReadAsync<Cart>(1)).State!.Counts.Count);

        Assert.Single(s_seen);
    }

    private ValueTask<Book> OpenAsync() => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
        .AddHandlers(typeof(Handlers)).Configure(options => options.SnapshotEvery = 0).Register(model => model.ChecksFolds = false)
        .OpenAsync();

    private sealed class Cart
    {
        public List<int> Counts { get; } = [];

        public void Apply(Started e) => Counts.Clear();

        public void Apply(Added e)
        {
            s_seen[this] = true;
            Counts.Add(e.Count);
        }
    }

    private static class Handlers
    {
        public static Started Handle(Start c, Cart? cart) => new("ann");

        public static IEnumerable<object> Handle(Add c, Cart cart)
        {
            s_seen[cart] = true;
            return c.Counts.Select(count => new Added(count));
        }
    }
}
