// record-api.sh compiles this plugin against each release. Changing it does not change the binaries of earlier releases.
using Daybook;
using Daybook.Plugins;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Stock;

public sealed class StockPlugin : IPlugin
{
    public void Register(IPluginBuilder book)
    {
        book.Services.AddSingleton<Shelves>();
        book.AddHandlersFrom<StockPlugin>().AddProjection<Shelves, Shelf>().AddBehavior<PassThrough>();
    }
}

[EventType("stock.added.v1")] public sealed record Added(int Count);
public sealed record Add(string Item, int Count);
public sealed record Move(string From, string Into, int Count);
public sealed record Shelf(int Count);

public sealed record Item(int Count)
{
    public static Item Create(Added e) => new(e.Count);
    public Item Apply(Added e) => new(Count + e.Count);
}

public static class Handlers
{
    public static Decision<int> Handle(Add c, Item? item) =>
        c.Count > 0 ? Decision.Emit(new Added(c.Count)).Return((item?.Count ?? 0) + c.Count) : Decision.Reject("nothing-to-add");

    public static Decision Handle(Move c, Item from, [KeyedBy(nameof(Move.Into))] Item? to) => from.Count < c.Count
        ? Decision.Reject("too-few")
        : Decision.On(c.From).Emit(new Added(-c.Count)).On(c.Into).Emit(new Added(c.Count));
}

[Projection("shelves")]
public sealed class Shelves : IDocumentProjection<Shelf>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Added ? [projected.Recorded.Stream.Value] : [];

    public Shelf Apply(string key, Shelf? document, ProjectedEvent projected) =>
        new((document?.Count ?? 0) + ((Added)projected.Body).Count);
}

[Authorizes(false)]
public sealed class PassThrough : ICommandBehavior
{
    public ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) => next(options);
}
