namespace App._1;

/// <summary>A command: it names its aggregate, an item, by the key.</summary>
public sealed record Add(string Item, int Count);

/// <summary>An event. Its name is stored and must never change.</summary>
[EventType("app._1.added.v1")]
public sealed record Added(int Count);

/// <summary>The state of an item, folded from its events.</summary>
public sealed record Item(int Count)
{
    public static Item Create(Added e) => new(e.Count);

    public Item Apply(Added e) => new(Count + e.Count);
}

public static class ItemHandlers
{
    public static Decision Handle(Add c, Item? item) =>
        c.Count > 0 ? Decision.Emit(new Added(c.Count)) : Decision.Reject("nothing-to-add");
}
