// The source of stock/Stock.dll, which was compiled against 0.6.0. It uses members that later versions lack.
using Daybook;
using Daybook.Plugins;

namespace Stock;

public sealed class StockPlugin : IPlugin
{
    public void Register(IPluginBuilder book) => book.AddHandlersFrom<StockPlugin>();

    public static PartitionId HomeOf(TransactionId transaction) => transaction.Home;
}

[EventType("stock.added.v1")] public sealed record Added(int Count);
public sealed record Add(string Item, int Count);

public sealed record Item(int Count)
{
    public static Item Create(Added e) => new(e.Count);
    public Item Apply(Added e) => new(Count + e.Count);
}

public static class Handlers
{
    public static Decision<int> Handle(Add c, [KeyedBy(property: nameof(Add.Item))] Item item) =>
        Decision.Emit(c.Item, new Added(c.Count)).Return(c.Count);
}
