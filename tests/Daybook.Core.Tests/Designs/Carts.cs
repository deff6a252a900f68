namespace Daybook.Core.Tests.Designs;

/// <summary>One aggregate in the forms that Marten's users write.</summary>
internal static class Carts
{
    internal interface ICart
    {
        List<Line> Lines { get; }
    }

    [EventType("carts.started")]
    internal sealed record Started(string Owner);

    [EventType("carts.added")]
    internal sealed record Added(int Count);

    internal sealed record Start(int CartId);

    internal sealed record Add(int CartId, int[] Counts);

    internal sealed record Spoil(int CartId);

    internal sealed class Line(string owner)
    {
        public string Owner { get; } = owner;

        public int Count { get; private set; }

        public void Add(int count) => Count += count >= 0 ? count : throw new ArgumentOutOfRangeException(nameof(count));
    }

    internal sealed class Constructed : ICart
    {
        public Constructed(Started e) => Lines.Add(new(e.Owner));

        public List<Line> Lines { get; private set; } = [];

        public void Apply(Added e) => Lines[0].Add(e.Count);
    }

    internal abstract class Base : ICart
    {
        private readonly List<Line> _all = [];

        public List<Line> Lines => _all;
    }

    internal sealed class Blank : Base
    {
        private Blank()
        {
        }

        public void Apply(Started e) => Lines.Add(new(e.Owner));

        public void Apply(Added e) => Lines[0].Add(e.Count);
    }

    internal sealed class Queued : ICart
    {
        public Queue<Line> Waiting { get; } = [];

        List<Line> ICart.Lines => [.. Waiting];

        public static Queued Create(Started e)
        {
            var cart = new Queued();
            cart.Waiting.Enqueue(new(e.Owner));
            return cart;
        }

        public static void Apply(Added e, Queued cart) => cart.Waiting.Peek().Add(e.Count);
    }

    internal sealed record Immutable(int Count)
    {
        public static Immutable Create(Started e) => new(0);

        public static Immutable Apply(Added e, Immutable cart) => new(cart.Count + e.Count);
    }

    internal static class Handlers<TCart> where TCart : class
    {
        public static (Started, Added?) Handle(Start c, TCart? cart) => (new("ann"), null);

        public static IEnumerable<object> Handle(Add c, TCart cart) => c.Counts.Select(count => new Added(count));

        public static Decision Handle(Spoil c, TCart cart)
        {
            ((ICart)cart).Lines[0].Add(100);
            return Decision.Reject("spoiled");
        }
    }
}
